package io.unibus.streams.history.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nats.client.impl.Headers;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives the messages of this node's peers their positions, and appends them to the shards. A room has one write under way, and the
 * rooms of a shard take turns. A message that is dropped gets no receipt, so its publisher sends it again. Thread-safe; it never waits
 * for an answer.
 */
final class HistorySequencer {
    /** The period in which {@link #tick} is called. */
    static final long TICK_MILLIS = 100;

    /** Limits the waiting messages. A room may take half of what is free, so a flood leaves space for the others. */
    private static final long MAX_WAITING_BYTES = 48L << 20;

    /** Limits the writes that are under way to a shard. Heartbeats wait behind them on the route. */
    private static final long WINDOW_BYTES = 512 << 10;

    /** The share of the window that a record takes beside its bytes. */
    private static final int RECORD_WEIGHT = 2 << 10;

    private static final long ANSWER_NANOS = Duration.ofSeconds(2).toNanos();

    /** Ends the repetitions of a message long before the shard forgets its key. */
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(30).toNanos();

    /** The time in which the messages that have waited during a long pause of this process are read and dropped. */
    private static final long DRAIN_NANOS = Duration.ofSeconds(2).toNanos();

    /** The number of lost races after which a node asks the others to wait. The one next to the leader would always win. */
    private static final int MAX_LOSSES = 3;

    private static final Duration YIELD = Duration.ofMillis(500);

    private final SharedIndex index;
    private final Predicate<RoomId> isRefused;
    private final HeadLoader heads;
    private final ShardWrite.Publisher publisher;
    private final String inbox;
    private final LongSupplier nanoTime;
    private final IntFunction<OptionalLong> clock;

    @GuardedBy("this")
    private final Map<RoomId, Lane> lanes = new HashMap<>();

    @GuardedBy("this")
    private final Map<Integer, Window> windows = new HashMap<>();

    /** The writes under way, by the subjects of their answers. The oldest comes first. */
    @GuardedBy("this")
    private final Map<String, Flight> flights = new LinkedHashMap<>();

    /** The lanes that go on at the next tick, or at their room's next record. */
    @GuardedBy("this")
    private final Map<RoomId, Lane> resting = new LinkedHashMap<>();

    /** The rooms in which another node has asked for its turn. */
    @GuardedBy("this")
    private final Map<RoomId, Deadline> yielded = new HashMap<>();

    @GuardedBy("this")
    private long waitingBytes;

    @GuardedBy("this")
    private long writes;

    @GuardedBy("this")
    private long lastTick;

    @GuardedBy("this")
    private long drainedAt;

    /** Puts the last record of a room into the index, in another thread. */
    interface HeadLoader {
        void load(RoomId room, Consumer<Loading> outcome);

        /** Returns whether later records of a room may have been lost, so that its head must be loaded again. */
        default boolean mayHaveLostEnd(SharedRoom room, RecordMark head) {
            return false;
        }
    }

    enum Loading {
        LOADED,
        /** The room has no shared history. */
        NOT_SHARED,
        FAILED
    }

    /** Is always in one place: resting, loading, in the turns of a window, or in a flight. */
    private static final class Lane {
        final RoomId room;
        final RoomBacklog backlog = new RoomBacklog();
        long countedBytes;

        /** The number of writes in a row that have lost to those of other nodes. */
        int losses;

        /** The head that the shard has refused. */
        @Nullable
        RecordMark doubted;

        /** The time of the last answered request for the head; at first, a time before all messages. */
        long askedNanos;

        Lane(RoomId room, long firstNanos) {
            this.room = room;
            this.askedNanos = firstNanos - 1;
        }
    }

    private static final class Window {
        final Queue<Lane> turns = new ArrayDeque<>();
        long bytes;
    }

    private record Flight(Lane lane, ShardWrite write, Window window, long sinceNanos) {
        long weight() {
            return write.bytes() + (long) write.count() * RECORD_WEIGHT;
        }
    }

    /**
     * @param publisher may drop a message, and must not throw
     * @param inbox the prefix of the subjects of answers
     * @param clock returns the time of a shard in milliseconds, at the latest once a head in it was loaded
     */
    HistorySequencer(
            SharedIndex index,
            Predicate<RoomId> isRefused,
            HeadLoader heads,
            ShardWrite.Publisher publisher,
            String inbox,
            LongSupplier nanoTime,
            IntFunction<OptionalLong> clock) {
        this.index = index;
        this.isRefused = isRefused;
        this.heads = heads;
        this.publisher = publisher;
        this.inbox = inbox;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    /** Begins to watch for pauses of this process. Call it before the first message and the first tick. */
    synchronized void start() {
        lastTick = nanoTime.getAsLong();
        drainedAt = lastTick;
    }

    synchronized void offer(RoomId room, RoomBacklog.Waiting message) {
        Lane known = lanes.get(room);
        Lane lane = known == null ? new Lane(room, message.sinceNanos()) : known;
        // After a long pause, the publisher may have stored the message through another node.
        boolean isStale = message.sinceNanos() - lastTick > MAX_AGE_NANOS || message.sinceNanos() - drainedAt < 0;
        if (isStale || lane.backlog.bytes() + message.bytes() > (MAX_WAITING_BYTES - waitingBytes) / 2) {
            return;
        }
        lane.backlog.add(message);
        recount(lane);
        if (known == null) {
            lanes.put(room, lane);
            advance(lane);
        }
    }

    /** Lets a room go on whose write has met that of another node. */
    synchronized void stored(RoomId room) {
        Lane lane = resting.remove(room);
        if (lane != null) {
            advance(lane);
        }
    }

    /** Handles that a node asks for its turn in a room, or has had it. */
    synchronized void turnChanged(RoomId room, boolean isWanted) {
        if (isWanted) {
            yielded.put(room, Deadline.in(YIELD, nanoTime));
        } else {
            yielded.remove(room);
            stored(room);
        }
    }

    private void countRace(Lane lane, boolean isLost) {
        lane.losses += isLost ? 1 : 0;
        if (lane.losses >= MAX_LOSSES) {
            publisher.publish(SharedSubjects.TURN + lane.room, null, new Headers(), new byte[isLost ? 1 : 0]);
        }
        lane.losses = isLost ? lane.losses : 0;
    }

    synchronized void answered(String subject, ShardWrite.Answer answer) {
        Flight flight = flights.remove(subject);
        if (flight == null) {
            return;
        }
        Lane lane = flight.lane();
        ShardWrite write = flight.write();
        flight.window().bytes -= flight.weight();
        countRace(lane, answer.verdict() == ShardWrite.Verdict.OUTDATED || answer.verdict() == ShardWrite.Verdict.BUSY);
        switch (answer.verdict()) {
            case STORED -> {
                index.stored(write.room(), write.last().at(answer.sequence()));
                lane.backlog.drop(write.count());
            }
            case DUPLICATE -> lane.backlog.dropDuplicate(write);
            case OUTDATED, UNHEARD -> lane.doubted = write.expected();
            case BUSY, REFUSED -> {}
        }
        if (answer.verdict() != ShardWrite.Verdict.DUPLICATE
                && index.find(lane.room)
                        .filter(known -> known.head().equals(write.expected()))
                        .isPresent()) {
            resting.put(lane.room, lane);
        } else {
            advance(lane);
        }
        send(flight.window());
    }

    /** Repeats the writes that were refused or not answered. Their keys and the expected record make that safe. */
    synchronized void tick() {
        long now = nanoTime.getAsLong();
        drainedAt = now - lastTick > MAX_AGE_NANOS ? now + DRAIN_NANOS : drainedAt;
        lastTick = now;
        yielded.values().removeIf(Deadline::hasPassed);
        new LinkedHashMap<>(flights).forEach((subject, flight) -> {
            if (now - flight.sinceNanos() > ANSWER_NANOS) {
                answered(subject, new ShardWrite.Answer(ShardWrite.Verdict.REFUSED, 0, "no answer"));
            }
        });
        List.copyOf(resting.keySet()).forEach(this::stored);
    }

    private synchronized void advance(Lane lane) {
        Optional<SharedIndex.Known> ready = prepare(lane);
        if (ready.isPresent()) {
            Window window = windows.computeIfAbsent(ready.get().room().shard(), shard -> new Window());
            window.turns.add(lane);
            send(window);
        }
    }

    /** Returns the room's head if the lane can write now. Otherwise the lane ends, loads or rests. */
    private synchronized Optional<SharedIndex.Known> prepare(Lane lane) {
        long now = nanoTime.getAsLong();
        boolean isFull = isRefused.test(lane.room);
        lane.backlog.dropWhile(first -> isFull || now - first.sinceNanos() > MAX_AGE_NANOS);
        Optional<SharedIndex.Known> known = index.find(lane.room)
                .filter(room -> !room.head().equals(lane.doubted) && !heads.mayHaveLostEnd(room.room(), room.head()));
        if (known.isPresent()
                && !known.get().head().isUnfinished()
                && !lane.backlog.skipConflicts(known.get().head(), lane.askedNanos)) {
            known = Optional.empty();
        }
        recount(lane);
        if (lane.backlog.isEmpty()) {
            lanes.remove(lane.room);
        } else if (known.isEmpty() || clock.apply(known.get().room().shard()).isEmpty()) {
            heads.load(lane.room, outcome -> loaded(lane, now, outcome));
        } else if (known.get().isFlooding()
                || known.get().head().isUnfinished()
                || (yielded.containsKey(lane.room) && lane.losses < MAX_LOSSES)) {
            resting.put(lane.room, lane);
        } else {
            return known;
        }
        return Optional.empty();
    }

    private synchronized void loaded(Lane lane, long askedNanos, Loading outcome) {
        lane.doubted = null;
        lane.backlog.dropWhile(first -> outcome == Loading.NOT_SHARED);
        if (outcome == Loading.FAILED) {
            resting.put(lane.room, lane);
        } else {
            lane.askedNanos = askedNanos;
            advance(lane);
        }
    }

    private synchronized void send(Window window) {
        while (window.bytes < WINDOW_BYTES && !window.turns.isEmpty()) {
            Lane lane = window.turns.remove();
            prepare(lane)
                    .ifPresent(known -> launch(new Flight(
                            lane,
                            lane.backlog.draft(
                                    known.room(),
                                    known.head(),
                                    clock.apply(known.room().shard()).orElseThrow()),
                            window,
                            nanoTime.getAsLong())));
        }
    }

    private synchronized void launch(Flight flight) {
        String subject = inbox + writes++;
        flights.put(subject, flight);
        flight.window().bytes += flight.weight();
        flight.write().send(publisher, subject);
    }

    private synchronized void recount(Lane lane) {
        waitingBytes += lane.backlog.bytes() - lane.countedBytes;
        lane.countedBytes = lane.backlog.bytes();
    }
}
