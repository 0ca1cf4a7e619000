package io.unibus.node.history;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The histories of a bus, each up to the message that was its last when the export began. Peers may go on sending. Every
 * method throws {@link StoreUnavailableException} when the servers do not answer.
 */
public final class HistoryExport {
    /** Limits the time that is spent on a bus that answers for no stream. */
    private static final int MOST_FAILURES = 16;

    private final TransferStreams streams;
    private final Map<RoomId, HistoryRange> ranges = new HashMap<>();
    private final Map<RoomId, StoreUnavailableException> failures = new HashMap<>();

    private HistoryExport(TransferStreams streams) {
        this.streams = streams;
    }

    /**
     * Fixes the end of each history. A snapshot of the rooms that is taken afterwards has the keys of all their messages.
     * A stream that does not answer is an error only when its history is asked for.
     *
     * @param account leads to the account {@code HISTORY}
     */
    public static HistoryExport begin(ConnectionSource account) {
        HistoryExport export = new HistoryExport(new TransferStreams(account, HistorySubjects.DIRECT));
        // One by one: the list of all streams silently leaves out those without a leader.
        for (String name : export.streams.names()) {
            BusSubjects.roomOfHistory(name).ifPresent(export::fixEnd);
        }
        return export;
    }

    private void fixEnd(RoomId room) {
        try {
            // After one failure, elections have had their time.
            Optional<TransferStreams.State> state =
                    failures.isEmpty() ? streams.state(room) : streams.stateAtOnce(room);
            state.ifPresent(found -> ranges.put(room, found.range()));
        } catch (StoreUnavailableException e) {
            if (failures.size() == MOST_FAILURES || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            failures.put(room, e);
        }
    }

    /** Returns whether {@link #of} succeeds for the given rooms. */
    public boolean canRead(Set<RoomId> rooms) {
        return failures.keySet().stream().noneMatch(rooms::contains);
    }

    /** Returns the histories of the given rooms, without those that had no stream. */
    public HistorySource of(Map<RoomId, HistoryPolicy> rooms) {
        failures.forEach((room, failure) -> {
            if (rooms.containsKey(room)) {
                throw failure;
            }
        });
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
