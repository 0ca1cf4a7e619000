package io.unibus.streams.history.stream;

import io.unibus.streams.jetstream.StreamRecord;
import java.util.List;
import java.util.Optional;

/**
 * A page of a room's history, as one member may read it.
 *
 * @param range the range of the whole history when reading began
 * @param through the last sequence that was examined; the next page begins after it. Every record up to there that the
 *     member may read is in this page or in an earlier one
 * @param records the records in order, without those that the member cannot decrypt
 * @param lost the ascending ranges that damage has taken from the page. The first may lie directly before the history's range
 * @param sharing empty for a room with its own stream
 */
public record RecordPage(
        HistoryRange range,
        long through,
        List<StreamRecord> records,
        List<HistoryRange> lost,
        Optional<Sharing> sharing) {
    /** The states of a shared history. */
    public enum Sharing {
        OPEN,
        /** New messages are dropped for lack of space. */
        FULL
    }

    public RecordPage {
        records = List.copyOf(records);
        lost = List.copyOf(lost);
    }

    public RecordPage(HistoryRange range, long through, List<StreamRecord> records) {
        this(range, through, records, List.of(), Optional.empty());
    }

    public RecordPage with(Sharing state) {
        return new RecordPage(range, through, records, lost, Optional.of(state));
    }
}
