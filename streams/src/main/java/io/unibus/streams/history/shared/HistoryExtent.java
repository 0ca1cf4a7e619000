package io.unibus.streams.history.shared;

import io.unibus.streams.history.stream.HistoryRange;
import java.util.Optional;

/**
 * The records of a shared history at one moment.
 *
 * @param oldest the first record that is stored
 * @param live the first record within the room's limits; empty if all have expired
 * @param beforeHole the expired record before the live one, if positions are missing between the two
 */
public record HistoryExtent(
        RecordMark oldest, Optional<RecordMark> beforeHole, Optional<RecordMark> live, RecordMark head) {
    public HistoryRange range() {
        long first = beforeHole
                .map(expired -> expired.position() + 1)
                .or(() -> live.map(RecordMark::firstPosition))
                .orElse(head.position() + 1);
        return new HistoryRange(first, head.position());
    }

    /** Returns the first record that must stay. Another replica may have the messages of a hole, and they may be live. */
    Optional<RecordMark> firstKept() {
        return beforeHole.or(() -> live);
    }
}
