package io.unibus.streams.history.shared;

import io.unibus.streams.history.stream.HistoryRange;
import java.util.Optional;

/**
 * The records of a shared history at one moment.
 *
 * @param oldest the first record that is stored
 * @param live the first record within the room's limits; empty if all have expired
 */
public record HistoryExtent(RecordMark oldest, Optional<RecordMark> live, RecordMark head) {
    public HistoryRange range() {
        return new HistoryRange(live.map(RecordMark::firstPosition).orElse(head.position() + 1), head.position());
    }
}
