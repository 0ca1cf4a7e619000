package io.unibus.node.history;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import java.time.Duration;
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
    private final TransferStreams streams;
    private final Map<RoomId, HistoryRange> ranges = new HashMap<>();
    private final Map<RoomId, HistoryFailure> failures = new HashMap<>();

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
        return begin(account, TransferStreams.PATIENCE);
    }

    static HistoryExport begin(ConnectionSource account, Duration patience) {
        HistoryExport export = new HistoryExport(new TransferStreams(account, HistorySubjects.DIRECT, patience));
        // One by one: the list of all streams silently leaves out those without a leader.
        for (String name : export.streams.names()) {
            BusSubjects.roomOfHistory(name).ifPresent(export::fixEnd);
        }
        return export;
    }

    private void fixEnd(RoomId room) {
        try {
            // After one failure, elections have had their time.
            streams.stateOfListed(room, failures.isEmpty()).ifPresent(found -> ranges.put(room, found.range()));
        } catch (StoreUnavailableException e) {
            failures.put(room, streams.confine(room, e));
        }
    }

    /** Returns whether {@link #allOf} succeeds for the given rooms. */
    public boolean canRead(Set<RoomId> rooms) {
        return failures.keySet().stream().noneMatch(rooms::contains);
    }

    /** Returns the histories of the given rooms, without those that had no stream. Fails if one cannot be read. */
    public HistorySource allOf(Map<RoomId, HistoryPolicy> rooms) {
        failures.forEach((room, failure) -> {
            if (rooms.containsKey(room)) {
                throw TransferStreams.errorOf(failure);
            }
        });
        return new Source(rooms, this::messagesOf);
    }

    /** Returns the histories of the given rooms as far as they can be read. The others are its failures. */
    public HistorySource readableOf(Map<RoomId, HistoryPolicy> rooms) {
        return new Source(rooms, this::messagesUntilFailure);
    }

    private HistorySource.Messages messagesOf(SnapshotHistory history) {
        return streams.messages(history.room(), history.last());
    }

    private HistorySource.Messages messagesUntilFailure(SnapshotHistory history) {
        HistorySource.Messages messages = messagesOf(history);
        return () -> {
            try {
                return messages.next();
            } catch (StoreUnavailableException e) {
                failures.put(history.room(), streams.confine(history.room(), e));
                return Optional.empty();
            }
        };
    }

    private HistoryRange range(RoomId room) {
        return Objects.requireNonNull(ranges.get(room));
    }

    private final class Source implements HistorySource {
        private final Set<RoomId> rooms;
        private final Reader reader;
        private final List<SnapshotHistory> histories;
        private final long count;

        Source(Map<RoomId, HistoryPolicy> policies, Reader reader) {
            this.rooms = policies.keySet();
            this.reader = reader;
            this.histories = policies.entrySet().stream()
                    .filter(room -> ranges.containsKey(room.getKey()))
                    .map(room -> new SnapshotHistory(
                            room.getKey(), room.getValue(), range(room.getKey()).last()))
                    .sorted(Comparator.comparing(history -> history.room().value()))
                    .toList();
            this.count = histories.stream()
                    .map(history -> range(history.room()))
                    .mapToLong(range -> range.last() - range.first() + 1)
                    .sum();
        }

        @Override
        public List<SnapshotHistory> histories() {
            return histories;
        }

        @Override
        public long count() {
            return count;
        }

        @Override
        public List<HistoryFailure> failures() {
            return failures.values().stream()
                    .filter(failure -> rooms.contains(failure.room()))
                    .sorted(Comparator.comparing(failure -> failure.room().value()))
                    .toList();
        }

        @Override
        public Reader open() {
            return reader;
        }
    }
}
