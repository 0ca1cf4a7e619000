package shop;

import io.unibus.client.job.JsonCodec;

/** The result of a job. */
record Receipt(String orderId, long cents) {
    static final JsonCodec<Receipt> JSON = Json.of(Receipt.class);
}
