package io.unibus.streams.history.shared;

import io.unibus.protocol.RoomId;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.DaemonWorker;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.HistoryRange;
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

/** Finds the last records of shared histories, and begins the histories that have none. Thread-safe; closed by its creator. */
final class SharedHeads implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedHeads.class);

    private static final int THREADS = 8;
    private static final int MAX_REMEMBERED = 20_000;
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final Store store;
    private final ShardStreams streams;
    private final SharedIndex index;
    private final ShardWatch watch;
    private final IntSupplier replicas;
    private final LongSupplier nanoTime;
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

    /** Writes the first marker of a history that has no record. Unless the room is new, an earlier history may have been lost. */
    void begin(SharedRoom room, Deadline deadline) {
        if (!fresh.contains(room.id()) || !index.roomsByShard().containsKey(room.shard())) {
            streams.create(room.shard(), replicas.getAsInt(), deadline);
        }
        RecordMark start = RecordMark.before(fresh.contains(room.id()) ? 1 : HistoryRange.firstAfterLoss());
        ShardWrite write = new ShardWrite(room, start);
        write.addMarker(start.position());
        Optional<RecordMark> before = index.head(room.id());
        RecordMark head = streams.append(write, deadline)
                .or(() -> streams.head(room, deadline))
                .orElseThrow(() -> new HistoryMissingException(room.id()));
        index.reported(room, before, Optional.of(head));
        fresh.remove(room.id());
    }

    void load(RoomId room, Consumer<HistorySequencer.Loading> done) {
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
            Optional<RecordMark> before = index.head(room.id());
            Optional<RecordMark> head = streams.head(room, deadline);
            if (head.isEmpty()) {
                begin(room, deadline);
            } else {
                index.reported(room, before, head);
                fresh.remove(room.id());
            }
            long unused = watch.awaitMillis(room.shard());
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
