package shop;

import io.unibus.client.job.JsonCodec;

/** The input of a job. */
record Order(String id, String item, int count) {
    static final JsonCodec<Order> JSON = Json.of(Order.class);
}
