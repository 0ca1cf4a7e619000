package io.unibus.streams.history.shared;

import org.jspecify.annotations.Nullable;

/** The number and the size of messages in one or more shared histories. */
public record HistorySize(long messages, long bytes) {
    static final HistorySize ZERO = new HistorySize(0, 0);

    /** The bytes by which a record in a shard is about larger than its message in a stream of its own. */
    static final int RECORD_OVERHEAD = 200;

    static HistorySize between(@Nullable RecordMark first, RecordMark head) {
        return first == null
                ? ZERO
                : new HistorySize(head.position() - first.firstPosition() + 1, head.total() - first.totalBefore());
    }

    long storedBytes() {
        return bytes + messages * RECORD_OVERHEAD;
    }
}
