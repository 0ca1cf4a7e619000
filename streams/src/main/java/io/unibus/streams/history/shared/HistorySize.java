package io.unibus.streams.history.shared;

import org.jspecify.annotations.Nullable;

/** The number and the size of messages in one or more shared histories. */
public record HistorySize(long messages, long bytes) {
    static final HistorySize ZERO = new HistorySize(0, 0);

    /** The bytes by which a record in a shard is about larger than its message in a stream of its own. */
    static final int RECORD_OVERHEAD = 200;

    /** The bytes that each message has at least. They limit the count, since a loss leaves positions empty. */
    private static final int LEAST_BYTES = 30;

    static HistorySize between(@Nullable RecordMark first, RecordMark head) {
        if (first == null) {
            return ZERO;
        }
        long bytes = head.total() - first.totalBefore();
        return new HistorySize(Math.min(head.position() - first.firstPosition() + 1, bytes / LEAST_BYTES), bytes);
    }

    long storedBytes() {
        return bytes + messages * RECORD_OVERHEAD;
    }
}
