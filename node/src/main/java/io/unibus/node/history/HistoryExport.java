package io.unibus.node.history;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The histories of a bus, each up to the message that was its last when the export began. Peers may go on sending. Every
 * method throws {@link io.unibus.store.errors.StoreUnavailableException} when the servers do not answer.
 */
public final class HistoryExport {
    private final TransferStreams streams;
    private final Map<RoomId, HistoryRange> ranges;

    private HistoryExport(TransferStreams streams, Map<RoomId, HistoryRange> ranges) {
        this.streams = streams;
        this.ranges = ranges;
    }

    /**
     * Fixes the end of each history. A snapshot of the rooms that is taken afterwards has the keys of all their messages.
     *
     * @param account leads to the account {@code HISTORY}
     */
    public static HistoryExport begin(ConnectionSource account) {
        TransferStreams streams = new TransferStreams(account);
        Map<RoomId, HistoryRange> ranges = new HashMap<>();
        // One by one: the list of all streams silently leaves out those without a leader.
        for (String name : streams.names()) {
            BusSubjects.roomOfHistory(name)
                    .ifPresent(room -> streams.state(room).ifPresent(state -> ranges.put(room, state.range())));
        }
        return new HistoryExport(streams, ranges);
    }

    /** Returns the histories of the given rooms, without those that had no stream. */
    public HistorySource of(Map<RoomId, HistoryPolicy> rooms) {
        List<SnapshotHistory> histories = rooms.entrySet().stream()
                .filter(room -> ranges.containsKey(room.getKey()))
                .map(room -> new SnapshotHistory(
                        room.getKey(), room.getValue(), range(room.getKey()).last()))
                .sorted(Comparator.comparing(history -> history.room().value()))
                .toList();
        long count = histories.stream()
                .map(history -> range(history.room()))
                .mapToLong(range -> range.last() - range.first() + 1)
                .sum();
        return new Source(streams, histories, count);
    }

    private HistoryRange range(RoomId room) {
        return Objects.requireNonNull(ranges.get(room));
    }

    private record Source(TransferStreams streams, List<SnapshotHistory> histories, long count)
            implements HistorySource {
        @Override
        public Reader open() {
            return history -> streams.messages(history.room(), history.last());
        }
    }
}
