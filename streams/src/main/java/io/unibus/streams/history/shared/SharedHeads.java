package io.unibus.streams.history.shared;

import io.unibus.protocol.RoomId;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.DaemonWorker;
import io.unibus.streams.damage.StreamLoss;
import io.unibus.streams.history.stream.EndGuard;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.KnownDamage;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the last records of shared histories, and begins the histories that have none. If a history may have lost its end, a marker
 * skips all positions that it may have had, so none is used twice. Thread-safe; closed by its creator.
 */
final class SharedHeads implements HistorySequencer.HeadLoader, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedHeads.class);

    private static final int THREADS = 8;
    private static final int MAX_REMEMBERED = 20_000;
    private static final Duration LIMIT = Duration.ofSeconds(1);

    /** The further time for beginning a history, which takes several requests to a shard that has just answered. */
    private static final Duration BEGIN_LIMIT = Duration.ofSeconds(4);

    private final Store store;
    private final ShardStreams streams;
    private final SharedIndex index;
    private final ShardWatch watch;
    private final IntSupplier replicas;
    private final LongSupplier nanoTime;
    private final EndGuard ends;
    private final DaemonWorker workers = new DaemonWorker("shared-heads");

    /** The shards that have not answered. Their rooms fail at once for a moment, and leave the threads to others. */
    private final Map<Integer, Deadline> resting = new ConcurrentHashMap<>();

    /** Limits the threads that messages to unknown rooms can occupy. */
    private final Semaphore confirmations = new Semaphore(2);

    /** The rooms that are known to have no shared history, which never changes. */
    private final Set<RoomId> others = ConcurrentHashMap.newKeySet();

    /** The rooms that this node has created, and whose histories have not begun. */
    private final Set<RoomId> fresh = ConcurrentHashMap.newKeySet();

    SharedHeads(
            Store store,
            ShardStreams streams,
            SharedIndex index,
            ShardWatch watch,
            IntSupplier replicas,
            LongSupplier nanoTime) {
        this.watch = watch;
        this.store = store;
        this.streams = streams;
        this.index = index;
        this.replicas = replicas;
        this.nanoTime = nanoTime;
        this.ends = new EndGuard(nanoTime);
        workers.setCorePoolSize(THREADS);
    }

    boolean mayBeShared(RoomId room) {
        return !others.contains(room);
    }

    /** Begins the history of a new room at position 1. After a failure, its first use does. */
    void created(SharedRoom room, Deadline deadline) {
        remember(fresh, room.id());
        begin(room, deadline);
    }

    /** Writes the first marker of a history that has no record, or one after its unreadable head. Unless the room is new, an earlier history may have been lost. */
    void begin(SharedRoom room, Deadline deadline) {
        if (!fresh.contains(room.id()) || !index.roomsByShard().containsKey(room.shard())) {
            streams.create(room.shard(), replicas.getAsInt(), deadline);
        }
        Optional<RecordMark> before = index.head(room.id());
        Optional<RecordMark> first =
                fresh.contains(room.id()) ? Optional.of(RecordMark.before(1)) : resuming(room, deadline);
        Optional<RecordMark> head = first.flatMap(marker -> {
                    ShardWrite write =
                            new ShardWrite(room, marker); // expects no head, which an unreadable one passes for
                    write.addMarker(marker);
                    return streams.append(write, deadline);
                })
                .or(() -> streams.head(room, deadline));
        if (head.isEmpty()) {
            streams.damage(room).suspect();
            throw new HistoryMissingException(room.id());
        }
        index.reported(room, before, head);
        fresh.remove(room.id());
    }

    /** Returns the marker for an old room without a head; empty if the room has records, and no known loss explains that. */
    private Optional<RecordMark> resuming(SharedRoom room, Deadline deadline) {
        Optional<RecordMark> readable = streams.lastReadable(room, deadline);
        RecordMark last = readable.orElseGet(() -> RecordMark.before(HistoryRange.firstAfterLoss()));
        return streams.damage(room)
                .loss()
                .filter(last::mayPrecede)
                .map(loss -> last.skipping(loss, watch.awaitMillis(room.shard())))
                .or(() -> readable.isEmpty() ? Optional.of(last) : Optional.empty());
    }

    @Override
    public boolean mayHaveLostEnd(SharedRoom room, RecordMark head) {
        return streams.damage(room).loss().filter(head::mayPrecede).isPresent();
    }

    /** Has the {@link EndGuard} compare the head that the leader reports with the known one, unless a known loss may include it. */
    void checkEnd(SharedRoom room, Optional<RecordMark> before, Optional<RecordMark> head) {
        long known = before.map(RecordMark::sequence).orElse(0L);
        KnownDamage damage = streams.damage(room);
        if (damage.loss().filter(loss -> known <= loss.last()).isEmpty()) {
            ends.check(damage, known, head.map(RecordMark::sequence).orElse(0L));
        }
    }

    /** Appends a marker if a loss of the shard may include the end of a history. It sends no request without a loss. */
    void skipLostEnd(SharedRoom room, Deadline deadline) {
        Optional<StreamLoss> loss = streams.damage(room).loss();
        Optional<RecordMark> before = index.head(room.id());
        Optional<RecordMark> head =
                loss.flatMap(lost -> streams.head(room, deadline).filter(mark -> mark.mayPrecede(lost)));
        if (head.isPresent()) {
            ShardWrite write = new ShardWrite(room, head.get());
            write.addMarker(head.get().skipping(loss.orElseThrow(), watch.awaitMillis(room.shard())));
            // If another write has come first, it is the same marker of another thread or node.
            index.reported(room, before, streams.append(write, deadline).or(() -> streams.head(room, deadline)));
        }
    }

    @Override
    public void load(RoomId room, Consumer<HistorySequencer.Loading> done) {
        workers.execute(() -> {
            HistorySequencer.Loading outcome = HistorySequencer.Loading.FAILED;
            try {
                outcome = load(room);
            } catch (StreamUnavailableException | StoreException e) {
                log.debug("the end of the history of room {} is unknown: {}", room, e.getMessage());
            } finally {
                done.accept(outcome);
            }
        });
    }

    private HistorySequencer.Loading load(RoomId id) {
        Optional<RoomState> state = store.findRoom(id);
        if (state.isEmpty() && !store.isDeleted(id) && confirmations.tryAcquire()) {
            try {
                store.confirmWritable(); // another node may just have created it
            } finally {
                confirmations.release();
            }
            state = store.findRoom(id);
        }
        Optional<SharedRoom> room = state.flatMap(SharedRoom::of);
        if (room.isEmpty()) {
            state.ifPresent(other -> remember(others, id));
            return HistorySequencer.Loading.NOT_SHARED;
        }
        return load(room.get());
    }

    private HistorySequencer.Loading load(SharedRoom room) {
        Deadline rest = resting.get(room.shard());
        if (rest != null && !rest.hasPassed()) {
            return HistorySequencer.Loading.FAILED;
        }
        Deadline deadline = Deadline.in(LIMIT, nanoTime);
        try {
            skipLostEnd(room, deadline);
            Optional<RecordMark> before = index.head(room.id());
            Optional<RecordMark> head = streams.head(room, deadline);
            checkEnd(room, before, head);
            if (head.isEmpty()) {
                deadline = deadline.later(BEGIN_LIMIT);
                begin(room, deadline);
            } else {
                index.reported(room, before, head);
                fresh.remove(room.id());
            }
            watch.awaitMillis(room.shard());
            return HistorySequencer.Loading.LOADED;
        } finally {
            if (deadline.hasPassed()) {
                resting.put(room.shard(), Deadline.in(LIMIT, nanoTime));
            }
        }
    }

    private static void remember(Set<RoomId> rooms, RoomId room) {
        if (rooms.size() >= MAX_REMEMBERED) {
            rooms.clear();
        }
        rooms.add(room);
    }

    @Override
    public void close() {
        workers.end();
    }
}
