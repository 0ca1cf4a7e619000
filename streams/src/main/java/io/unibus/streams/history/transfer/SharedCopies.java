package io.unibus.streams.history.transfer;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.streams.history.shared.HistoryExtent;
import io.unibus.streams.history.shared.ShardStreams;
import io.unibus.streams.history.shared.SharedReader;
import io.unibus.streams.history.shared.SharedRestore;
import io.unibus.streams.history.shared.SharedRoom;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.StreamNames;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The shared histories of a bus as exports and imports use them. Not thread-safe. */
final class SharedCopies implements HistoryCopies {
    private final TransferStreams transfer;
    private final ShardStreams streams;
    private final SharedReader reader;
    private final Duration timeout;
    private final Map<RoomId, Placed> rooms = new HashMap<>();

    /** The shards that were written since their replicas were last awaited. */
    private final Set<Integer> written = new HashSet<>();

    /** The reasons why shards do not answer. Their other rooms fail at once, or each would use up the timeout. */
    private final Map<Integer, String> silent = new HashMap<>();

    /** The last sequences of the shards when an export began. */
    private final Map<Integer, Long> ends = new HashMap<>();

    /** The rooms whose reading has ended early, because they seemed deleted. */
    private final Set<RoomId> vanished = new HashSet<>();

    /** The milliseconds by which the leader of each shard is ahead of this host. Its clock decides what has expired. */
    private final Map<Integer, Long> clockOffsets = new HashMap<>();

    private record Placed(SharedRoom room, HistoryPolicy policy) {}

    /** @param readsExpired whether all stored messages are read, so that no clock decides about them */
    SharedCopies(ConnectionSource account, TransferStreams transfer, Duration timeout, boolean readsExpired) {
        this.transfer = transfer;
        this.streams = new ShardStreams(account, System::nanoTime);
        this.reader = new SharedReader(streams, System::nanoTime, shard -> readsExpired ? 0 : millis(shard));
        this.timeout = timeout;
    }

    /** Makes a room known to the other methods. */
    void add(SharedRoom room, HistoryPolicy policy) {
        rooms.put(room.id(), new Placed(room, policy));
    }

    boolean has(RoomId room) {
        return rooms.containsKey(room);
    }

    /** Fixes the end of all histories in a shard. */
    void fixEnd(int shard) {
        if (!silent.containsKey(shard)) {
            lastSequence(shard).ifPresent(end -> ends.merge(shard, end, Math::max));
        }
    }

    private Optional<Long> lastSequence(int shard) {
        try { // After one failure, elections have had their time.
            return Optional.of(streams.lastSequence(
                    shard, Deadline.in(silent.isEmpty() ? timeout : Duration.ofSeconds(1), System::nanoTime)));
        } catch (StreamUnavailableException e) {
            silent.put(shard, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Finds out after the failure of a history whether its whole shard has failed. */
    void failed(RoomId room) {
        if (has(room) && !silent.containsKey(placed(room).room().shard())) {
            lastSequence(placed(room).room().shard());
        }
    }

    private void requireAnswering(RoomId room) {
        String reason = silent.get(placed(room).room().shard());
        if (reason != null) {
            throw TransferStreams.errorOf(new HistoryFailure(room, reason));
        }
    }

    /** Returns the range of a history up to its fixed end; empty if it has no record. */
    Optional<HistoryRange> fixedRange(RoomId id) {
        requireAnswering(id);
        SharedRoom room = placed(id).room();
        return TransferStreams.copying(
                id,
                () -> Optional.ofNullable(ends.get(room.shard()))
                        .flatMap(end ->
                                extentOfListed(id).map(extent -> reader.rangeThrough(room, extent, end, deadline()))));
    }

    /** Asks again once the shard has answered: a server that has not opened it yet also says that there is no record. */
    private Optional<HistoryExtent> extentOfListed(RoomId id) {
        return extent(id).or(() -> {
            streams.lastSequence(placed(id).room().shard(), deadline()); // waits for the shard
            return extent(id);
        });
    }

    private Optional<HistoryExtent> extent(RoomId id) {
        requireAnswering(id);
        try {
            return reader.extent(placed(id).room(), placed(id).policy(), deadline());
        } catch (HistoryMissingException e) { // deleted between two requests
            return Optional.empty();
        }
    }

    /** {@inheritDoc} The part that an interrupted import has left counts as never written. */
    @Override
    public Optional<State> state(RoomId room) {
        return TransferStreams.copying(room, () -> extent(room))
                .map(extent -> new State(
                        extent.head().isUnfinished() ? HistoryRange.EMPTY : extent.range(),
                        extent.head().start(),
                        List.of()));
    }

    @Override
    public HistorySource.Messages messages(RoomId room, long last) {
        HistorySource.Messages messages = transfer.messages(
                room, reader.messages(placed(room).room(), placed(room).policy()), () -> hasVanished(room), last);
        return () -> {
            requireAnswering(room);
            return messages.next();
        };
    }

    private boolean hasVanished(RoomId room) {
        boolean isGone =
                TransferStreams.copying(room, () -> extentOfListed(room)).isEmpty();
        if (isGone) {
            vanished.add(room);
        }
        return isGone;
    }

    /** Returns the rooms that have seemed deleted during their reading, and forgets them. */
    Set<RoomId> takeVanished() {
        Set<RoomId> taken = Set.copyOf(vanished);
        vanished.clear();
        return taken;
    }

    @Override
    public void delete(RoomId room) {
        TransferStreams.copying(room, () -> {
            streams.delete(placed(room).room(), deadline());
            return room;
        });
    }

    @Override
    public boolean restore(SnapshotHistory history, HistorySource.Messages messages, int replicas) {
        SharedRoom room = placed(history.room()).room();
        return TransferStreams.copying(room.id(), () -> {
            if (!written.contains(room.shard())) {
                streams.create(room.shard(), replicas, deadline());
                written.add(room.shard());
            }
            return new SharedRestore(streams, room, this::deadline)
                    .run(() -> TransferStreams.nextRestorable(messages), history.last());
        });
    }

    @Override
    public void awaitReplicas(SnapshotHistory history) {
        int shard = placed(history.room()).room().shard();
        if (written.remove(shard)) {
            transfer.awaitReplicas(history.room(), StreamNames.ofShard(shard));
        }
    }

    private long millis(int shard) {
        long offset = clockOffsets.computeIfAbsent(
                shard, number -> streams.state(number, deadline()).time().toEpochMilli() - System.currentTimeMillis());
        return System.currentTimeMillis() + offset;
    }

    private Placed placed(RoomId room) {
        return Objects.requireNonNull(rooms.get(room));
    }

    private Deadline deadline() {
        return Deadline.in(timeout, System::nanoTime);
    }
}
