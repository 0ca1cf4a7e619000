package io.unibus.node.history;

import io.unibus.node.history.queue.QueueAccess;
import io.unibus.node.history.queue.RoomQueues;
import io.unibus.node.history.stream.HistoryPage;
import io.unibus.node.history.stream.HistoryReader;
import io.unibus.node.history.stream.HistoryStreams;
import io.unibus.node.history.stream.HistorySubjects;
import io.unibus.node.history.stream.HistoryUnavailableException;
import io.unibus.node.history.stream.JetStreamHistory;
import io.unibus.node.history.stream.RecordVisibility;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.Outcome;
import io.unibus.store.Store;
import io.unibus.store.kv.ConnectionSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Manages the histories of rooms: limits their total size, maintains their streams, and reads them for members.
 * Thread-safe; started once, closed by whoever started it.
 */
public final class RoomHistories implements AutoCloseable {
    /** The most records in a page. */
    public static final int MOST_RECORDS = HistoryReader.MOST_RECORDS;

    /**
     * Divides the operation time-out: a page must be read in half of it, so that the answer is sent before the
     * permission check is too old.
     */
    private static final int READING_DIVISOR = 2;

    private final Store store;
    private final HistoryBudget budget;
    private final HistoryKeeper keeper;
    private final HistoryReader reader;
    private final RoomQueues queues;
    private final Duration opTimeout;

    RoomHistories(
            Store store,
            HistoryStreams streams,
            Supplier<HistorySubjects> subjects,
            IntSupplier replicas,
            BooleanSupplier leads,
            LongSupplier mostBytes,
            Duration opTimeout,
            LongSupplier nanoTime,
            InstantSource clock) {
        this.store = store;
        this.budget = new HistoryBudget(store, replicas, mostBytes);
        this.keeper = new HistoryKeeper(store, streams, subjects, replicas, leads);
        this.reader = new HistoryReader(streams, nanoTime, opTimeout.dividedBy(READING_DIVISOR));
        this.queues = new RoomQueues(store, streams, leads, opTimeout, nanoTime, clock);
        this.opTimeout = opTimeout;
    }

    /**
     * Creates the histories of a node. Call {@link #start} to begin.
     *
     * @param connections leads to the account {@code HISTORY}
     * @param subjects the subjects that streams can have now
     * @param replicas the present number of replicas of the store
     * @param leads whether this node is the one of its cluster that changes existing streams
     * @param mostBytes the limit for the sum of the {@code max_bytes} of all rooms
     */
    public static RoomHistories over(
            ConnectionSource connections,
            Supplier<HistorySubjects> subjects,
            Store store,
            IntSupplier replicas,
            BooleanSupplier leads,
            LongSupplier mostBytes,
            Duration opTimeout,
            LongSupplier nanoTime,
            InstantSource clock) {
        HistoryStreams streams = new JetStreamHistory(connections, subjects, nanoTime);
        return new RoomHistories(store, streams, subjects, replicas, leads, mostBytes, opTimeout, nanoTime, clock);
    }

    /** Begins to create missing streams, and to raise the number of replicas of existing ones. */
    public void start() {
        keeper.start();
        queues.start();
    }

    /**
     * Runs the creation of a room, unless the room has a history that does not fit into the budget of all histories.
     *
     * @throws io.unibus.store.errors.StoreUnavailableException when other creations delay it for the operation time-out
     */
    public <T> Outcome<T> createWithinBudget(RoomPolicy policy, Supplier<Outcome<T>> creation) {
        return policy.history()
                .map(history -> budget.createWithin(policy, opTimeout, creation))
                .orElseGet(creation);
    }

    /** Returns how much of the budget all rooms take. */
    public long budgetedBytes() {
        return budget.used();
    }

    /** Returns how much of the budget a room with this policy takes; zero without a history. */
    public long budgetedBytes(RoomPolicy policy) {
        return budget.size(policy);
    }

    /**
     * Creates the history of a new room, if its policy has one. If that fails within the operation time-out, it is
     * retried later.
     */
    public void created(Room room) {
        room.policy().history().ifPresent(policy -> keeper.created(room, policy, opTimeout));
    }

    /** Deletes the history of a deleted room, in the background. */
    public void deleted(Room room) {
        room.policy().history().ifPresent(policy -> keeper.deleted());
    }

    /**
     * Reads the next page after a sequence, for a member of a room that has a history.
     *
     * @param count the most records, up to {@link #MOST_RECORDS}
     * @throws HistoryUnavailableException when it cannot be read in time
     */
    public HistoryPage read(Room room, Endpoint member, long after, int count) {
        RecordVisibility visibility =
                room.policy().encrypted() && !room.policy().isQueue()
                        ? new EpochVisibility(store, room.roomId(), member)
                        : record -> RecordVisibility.Verdict.SHOWN;
        return reader.read(room.roomId(), after, count, withoutOversized(visibility));
    }

    /** Returns the storage of a queue for one request of a member. */
    public QueueAccess queue(Room room) {
        return queues.open(room);
    }

    /** Withholds a trace report that fits into no page, which would stop each reader. Streams of 0.2.0 can store one. */
    private static RecordVisibility withoutOversized(RecordVisibility others) {
        return record ->
                record.data().length > HistoryReader.MOST_BYTES ? RecordVisibility.Verdict.WITHHELD : others.of(record);
    }

    @Override
    public void close() {
        keeper.close();
        queues.close();
    }
}
