package io.unibus.streams.history.queue;

import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Opens the storage of queues for requests, and trims them. Thread-safe; started once, closed by whoever started it. */
public final class RoomQueues implements AutoCloseable {
    /** Limits each request of a trim. */
    private static final Duration TRIM_LIMIT = Duration.ofSeconds(8);

    /** Limits a member's request, in operation time-outs. Each of its steps may take one. */
    private static final int REQUEST_TIMEOUTS = 10;

    private final HistoryStreams streams;
    private final Duration opTimeout;
    private final LongSupplier nanoTime;
    private final NodeClock clock;
    private final LossVerdicts losses;
    private final QueueKeeper keeper;
    private final Map<RoomId, CatalogExpiry> expiries = new ConcurrentHashMap<>();

    public RoomQueues(
            Store store,
            HistoryStreams streams,
            StreamDamage damage,
            BooleanSupplier leads,
            Duration opTimeout,
            KeeperServices keepers,
            LongSupplier nanoTime,
            NodeClock clock) {
        this.streams = streams;
        this.opTimeout = opTimeout;
        this.nanoTime = nanoTime;
        this.clock = clock;
        this.losses = new LossVerdicts(damage, nanoTime);
        this.keeper = new QueueKeeper(store, leads, this::trim, keepers);
    }

    public void start() {
        keeper.start();
    }

    public QueueAccess open(Room room) {
        Deadline end = Deadline.in(opTimeout.multipliedBy(REQUEST_TIMEOUTS), nanoTime);
        QueueStream stream = streams.queue(room.roomId(), () -> Collections.min(List.of(opTimeout, end.left())));
        return new QueueAccess(
                room.roomId(),
                QueueAllowance.of(room.policy().history().orElseThrow()),
                stream,
                framesOf(room, stream, HistoryReader.pageLimit(opTimeout)),
                losses,
                clock,
                Deadline.in(opTimeout.dividedBy(4), nanoTime),
                () -> keeper.wake(room));
    }

    private boolean trim(Room room) {
        QueueStream stream = streams.queue(room.roomId(), () -> TRIM_LIMIT);
        CatalogExpiry expiry = expiries.computeIfAbsent(room.roomId(), first -> new CatalogExpiry(nanoTime));
        boolean isHeld = new QueueTrim(
                        room.roomId(),
                        room.policy().history().orElseThrow(),
                        stream,
                        framesOf(room, stream, TRIM_LIMIT),
                        losses,
                        clock::earliest)
                .run(expiry);
        if (expiry.isEmpty()) {
            expiries.remove(room.roomId());
        }
        return isHeld;
    }

    private QueueFrames framesOf(Room room, QueueStream stream, Duration limit) {
        return new QueueFrames(room.roomId(), stream, streams, new HistoryReader(streams, nanoTime, limit));
    }

    @Override
    public void close() {
        keeper.close();
    }
}
