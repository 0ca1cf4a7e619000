package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.Endpoint;

/** A named value, without its content. */
public record LedgerValue(String name, long version, Endpoint writer, RecordRef record) {
    /** Returns the version of a put. It follows the clock, so that a queue that was restored from a backup repeats none. */
    public static long versionAfter(long last, long now) {
        return Math.max(last + 1, now);
    }

    public int weight() {
        return QueueSpace.weightOfEntry(name);
    }
}
