package io.unibus.streams.history.shared;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.Chore;
import io.unibus.streams.keeper.ChoreRunner;
import io.unibus.streams.keeper.KeeperServices;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the messages that are past their room's limits, and those of deleted rooms. Every node does so, since a second purge finds
 * nothing to do. Thread-safe; started once, closed by whoever started it.
 */
final class SharedKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedKeeper.class);

    private static final Duration VISIT_PAUSE = Duration.ofMillis(100);
    private static final Duration POLL_PAUSE = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 3_000;

    /** The delay for a history whose room is not in the store, as during an import. Its creation ends the delay. */
    private static final long ORPHAN_MILLIS = 60_000;

    /** A survey pauses this many times as long as it works. */
    private static final int SURVEY_REST = 3;

    private static final Duration LIMIT = Duration.ofSeconds(6);

    /** The time between two purges of a room, in which others get their turn. */
    private static final long REST_MILLIS = 250;

    private static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(1);

    private record ImportProgress(RecordMark head, Deadline timeout) {}

    private final Map<RoomId, ImportProgress> imports = new ConcurrentHashMap<>();
    private final Store store;
    private final ShardStreams streams;
    private final SharedReader reader;
    private final SharedHeads heads;
    private final SharedIndex index;
    private final ShardWatch watch;
    private final SharedSpace space;
    private final LongSupplier nanoTime;
    private final ChoreRunner service;

    SharedKeeper(
            Store store,
            ShardStreams streams,
            SharedReader reader,
            SharedHeads heads,
            SharedIndex index,
            ShardWatch watch,
            SharedSpace space,
            KeeperServices keepers,
            LongSupplier nanoTime) {
        this.service = keepers.create("shared", log);
        this.store = store;
        this.streams = streams;
        this.reader = reader;
        this.heads = heads;
        this.index = index;
        this.watch = watch;
        this.space = space;
        this.nanoTime = nanoTime;
    }

    void start() {
        service.useThreads(3);
        service.repeat(new Chore("the shared streams", "measured"), POLL_PAUSE, () -> {
            watch.poll();
            space.refresh();
        });
        service.repeat(new Chore("the shared histories", "purged"), VISIT_PAUSE, this::visitDue);
        service.repeat(new Chore("the shared streams", "surveyed"), POLL_PAUSE, this::surveyMissed);
    }

    private void surveyMissed() {
        for (int shard : watch.takeMissed()) {
            if (!service.attempt(new Chore("the rooms of shared stream " + shard, "listed"), () -> survey(shard))) {
                watch.missed(shard);
            }
        }
    }

    private void visitDue() {
        Set<Integer> silent = new HashSet<>();
        while (!service.isClosed()) {
            Optional<SharedRoom> due = index.nextDue(watch.cautiousMillis());
            if (due.isEmpty()) {
                return;
            }
            SharedRoom room = due.get();
            if (silent.contains(room.shard()) || !visit(room, /* mustRead= */ false)) {
                silent.add(room.shard());
                index.postpone(room.id(), watch.cautiousMillis() + RETRY_MILLIS);
            }
        }
    }

    /**
     * Reads the histories of a shard about which this node may lack something. One with a known message gets its visit when that
     * expires. They are read in the order of their creation, which is about that of the shard's blocks.
     */
    private void survey(int shard) {
        List<SharedRoom> rooms = streams.rooms(shard, Deadline.in(LIMIT, nanoTime));
        rooms.removeIf(room -> !store.isDeleted(room.id())
                && index.find(room.id())
                        .filter(known -> known.size().messages() > 0)
                        .isPresent());
        Map<SharedRoom, Instant> created = new HashMap<>();
        rooms.forEach(room -> created.put(
                room,
                store.findRoom(room.id()).map(state -> state.room().createdAt()).orElse(Instant.MAX)));
        rooms.sort(Comparator.comparing(room -> Objects.requireNonNull(created.get(room))));
        boolean isIncomplete = false;
        for (SharedRoom room : rooms) {
            long begin = nanoTime.getAsLong();
            if (!visit(room, /* mustRead= */ true)) {
                // Both throw unless the fault is this room's alone.
                store.confirmWritable();
                streams.lastSequence(shard, Deadline.in(LIMIT, nanoTime));
                log.warn("the history of room {} cannot be read, trying again in a minute", room.id());
                isIncomplete = true;
            }
            LockSupport.parkNanos(SURVEY_REST * (nanoTime.getAsLong() - begin));
        }
        if (isIncomplete) {
            service.after(ORPHAN_MILLIS, () -> watch.missed(shard));
        }
    }

    /** Returns false if the shard or the store does not answer. */
    private boolean visit(SharedRoom room, boolean mustRead) {
        boolean isDone = service.attempt(
                new Chore("the history of room " + room.id(), "purged"), () -> reconcile(room, mustRead));
        if (!isDone) {
            index.changedInStore(room.id());
        }
        return isDone;
    }

    /** Trims a history that is due. Deletes it only if the store has a tombstone of its room. */
    private void reconcile(SharedRoom room, boolean mustRead) {
        Deadline deadline = Deadline.in(LIMIT, nanoTime);
        long now = watch.cautiousMillis();
        Optional<RoomState> found =
                store.findRoom(room.id()).filter(state -> state.shard().isPresent());
        if (found.isPresent() && (index.describe(found.get(), now) || mustRead)) {
            trim(room, found.get().room().policy().history().orElseThrow(), deadline);
        } else if (found.isEmpty()) {
            streams.head(room, deadline).ifPresent(head -> index.stored(room, head));
            index.postpone(room.id(), now + ORPHAN_MILLIS);
        }
        // Last, since the steps above may have overwritten the notice of a deletion.
        if (store.isDeleted(room.id())) {
            streams.delete(room, deadline);
            index.remove(room.id());
            watch.changed(room.shard());
        }
    }

    private void trim(SharedRoom room, HistoryPolicy policy, Deadline deadline) {
        heads.skipLostEnd(room, deadline); // the marker of a purge would hide the loss
        Optional<RecordMark> before = index.head(room.id());
        Optional<HistoryExtent> extent = reader.extent(
                room, policy, () -> Math.min(watch.cautiousMillis(), watch.awaitMillis(room.shard())), deadline);
        if (extent.isPresent() && !extent.get().head().isUnfinished()) {
            heads.checkEnd(room, before, extent.map(HistoryExtent::head));
        }
        index.reported(room, before, extent.map(HistoryExtent::head));
        if (extent.filter(found -> found.head().isUnfinished()).isPresent()) {
            deleteIfAbandoned(room, extent.get().head(), deadline);
        } else {
            imports.remove(room.id());
            extent.ifPresent(found -> purge(room, found, deadline));
        }
        index.postpone(room.id(), watch.cautiousMillis() + REST_MILLIS);
    }

    /** Deletes what an interrupted import has left, so that the room can begin anew above all its positions. */
    private void deleteIfAbandoned(SharedRoom room, RecordMark head, Deadline deadline) {
        ImportProgress seen = imports.merge(
                room.id(),
                new ImportProgress(head, Deadline.in(IMPORT_TIMEOUT, nanoTime)),
                (earlier, now) -> earlier.head().equals(head) ? earlier : now);
        if (seen.timeout().hasPassed()) {
            streams.purge(room, head.sequence() + 1, deadline);
            log.warn(
                    "deleted the part of room {}'s history that an interrupted import had written: import it again",
                    room.id());
        }
    }

    private void purge(SharedRoom room, HistoryExtent extent, Deadline deadline) {
        RecordMark head = extent.head();
        if (extent.live().isEmpty() && head.isMessage()) {
            ShardWrite marker = new ShardWrite(room, head);
            marker.addMarker(head.position());
            head = streams.append(marker, deadline)
                    .orElseThrow(() -> new StreamUnavailableException("it has a new message"));
        }
        RecordMark kept = extent.firstKept().orElse(head);
        if (kept.totalBefore() > extent.oldest().totalBefore()) {
            streams.purge(room, kept.sequence(), deadline);
        }
        index.purged(room, extent.live(), head);
        watch.changed(room.shard());
    }

    @Override
    public void close() {
        service.close();
    }
}
