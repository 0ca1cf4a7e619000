package io.unibus.streams.history.shared;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.store.ChangeListener;
import io.unibus.store.ChangePosition;
import io.unibus.store.ChangeSource;
import io.unibus.store.RoomPayer;
import io.unibus.store.Store;
import io.unibus.store.StoreChange;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.history.stream.HistoryMessages;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared histories of a node. It has no threads and no connections until a room is shared. Thread-safe; started once, closed by
 * whoever started it.
 */
public final class SharedHistories implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedHistories.class);

    /** The number of shards for new rooms. It can grow, since each room records its shard. */
    private static final int SHARDS = 16;

    private final Store store;
    private final LongSupplier nanoTime;
    private final SharedIndex index = new SharedIndex();
    private final SharedReader reader;
    private final ShardWatch watch;
    private final SharedSpace space;
    private final SharedHeads heads;
    private final SharedKeeper keeper;
    private final SharedTraffic traffic;

    private volatile boolean isActive;

    /**
     * @param replicas the present number of replicas of the store
     * @param mostBytes the budget of all shards
     * @param exhausted returns the users who have reached their own limit with the bytes that they store
     */
    public SharedHistories(
            Store store,
            SharedBus bus,
            StreamDamage damage,
            IntSupplier replicas,
            LongSupplier mostBytes,
            Function<Map<RoomPayer, Long>, Set<RoomPayer>> exhausted,
            KeeperServices keepers,
            LongSupplier nanoTime,
            NodeClock clock) {
        ShardStreams streams = new ShardStreams(bus.account(), damage, nanoTime);
        this.store = store;
        this.nanoTime = nanoTime;

        this.watch = new ShardWatch(streams, nanoTime, clock);
        this.reader = new SharedReader(streams, nanoTime, watch::awaitMillis);
        this.space = new SharedSpace(index, watch, mostBytes, exhausted);
        this.heads = new SharedHeads(store, streams, index, watch, replicas, nanoTime);
        this.keeper = new SharedKeeper(store, streams, reader, heads, index, watch, space, keepers, nanoTime);
        this.traffic = new SharedTraffic(bus, index, watch, space, heads, nanoTime);
    }

    /** Returns the shard for a new room. */
    public static int shardFor(RoomId room) {
        return Math.floorMod(room.value().hashCode(), SHARDS);
    }

    public boolean isActive() {
        return isActive;
    }

    /**
     * Begins to take the messages of peers, unless that has happened.
     *
     * @throws io.unibus.store.errors.StoreUnavailableException when the store or the server does not answer
     */
    public synchronized void activate() {
        if (isActive) {
            return;
        }
        space.refresh();

        store.addChangeListener(new RoomChanges(), ChangePosition.NONE);
        traffic.open(); // the last step that can fail, since a second subscription would store messages twice
        keeper.start();
        isActive = true;
    }

    private final class RoomChanges implements ChangeListener {
        @Override
        public void changed(StoreChange change) {
            change.room().ifPresent(index::changedInStore);
        }

        @Override
        public void startsAfter(ChangeSource source, long revision) {
            watch.missedAll();
        }
    }

    /** Begins the history of a new room. If that fails within the limit, its first use does it. */
    public void created(SharedRoom room, Duration limit) {
        try {
            heads.created(room, Deadline.in(limit, nanoTime));
        } catch (StreamUnavailableException e) {
            log.info("the history of room {} could not be created yet: {}", room.id(), e.getMessage());
        }
    }

    /** Reads a room's messages, and begins its history first if it has none. */
    public <T> T read(SharedRoom room, HistoryPolicy policy, Duration limit, Function<HistoryMessages, T> reading) {
        Deadline deadline = Deadline.in(limit, nanoTime);
        heads.skipLostEnd(room, deadline);
        Optional<RecordMark> known = index.head(room.id());
        try {
            return reading.apply(reader.messages(room, policy, head -> heads.checkEnd(room, known, head)));
        } catch (HistoryMissingException e) {
            heads.begin(room, deadline);
            return reading.apply(reader.messages(room, policy));
        }
    }

    /** Returns whether messages to a shared room are dropped for lack of space. */
    public boolean refusesWrites(RoomId room) {
        return space.refusesWrites(room);
    }

    public long bytesOf(RoomPayer payer) {
        return index.bytesOf(payer);
    }

    public SharedUsage usage() {
        return space.usage();
    }

    /** Returns the shard of a room without asking; empty if it has none, or this node has not met its history yet. */
    public Optional<Integer> shardOf(RoomId room) {
        return index.find(room).map(known -> known.room().shard());
    }

    /** Returns what a room stores, without asking. That includes expired messages until their purge. */
    public List<RoomId> roomsIn(int shard) {
        return index.roomsIn(shard);
    }

    public HistorySize sizeOf(RoomId room) {
        return index.find(room).map(SharedIndex.Known::size).orElse(HistorySize.ZERO);
    }

    @Override
    public void close() {
        traffic.close();
        heads.close();
        keeper.close();
    }
}
