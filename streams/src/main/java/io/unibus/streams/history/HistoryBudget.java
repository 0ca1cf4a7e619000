package io.unibus.streams.history;

import io.unibus.protocol.Room;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.internal.queue.QueueSizes;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the total size of the histories with their own streams. Rooms that are created on several nodes at the same moment can
 * exceed the limit by their own sizes. Thread-safe.
 *
 * <p>In a cluster, a small history counts as {@value #LEAST_IN_CLUSTER} bytes, since each is a Raft group, which takes
 * processor time.
 */
final class HistoryBudget {
    private static final long LEAST_IN_CLUSTER = 16L << 20;

    private final Store store;
    private final IntSupplier replicas;
    private final LongSupplier mostBytes;
    private final ReentrantLock creating = new ReentrantLock(true);

    /**
     * @param replicas the present number of replicas of each history
     * @param mostBytes the limit for the sum of the {@code max_bytes} of all rooms
     */
    HistoryBudget(Store store, IntSupplier replicas, LongSupplier mostBytes) {
        this.store = store;
        this.replicas = replicas;
        this.mostBytes = mostBytes;
    }

    /**
     * Creates a room if its history fits into the budget. Creations run one after the other, so that each counts those
     * before it, except one whose outcome is still unknown.
     *
     * @param limit the longest wait for other creations
     * @throws StoreUnavailableException when they take longer
     */
    <T> Outcome<T> createWithin(RoomPolicy wanted, Duration limit, Supplier<Outcome<T>> creation) {
        return inTurn(
                limit, () -> findRejection(wanted).map(Outcome::<T>refused).orElseGet(creation));
    }

    /** Returns whether fewer than this many histories have a stream, and another leaves half of the budget for queues. */
    boolean hasSpareStream(RoomPolicy wanted, long mostStreams) {
        return store.roomsWithStreams().stream()
                                .filter(room -> !room.policy().isQueue())
                                .count()
                        < mostStreams
                && used() + size(wanted) <= mostBytes.getAsLong() / 2;
    }

    /** Runs work while no other thread creates or resizes a history. */
    <T> T inTurn(Duration limit, Supplier<T> work) {
        awaitTurn(limit);
        try {
            return work.get();
        } finally {
            creating.unlock();
        }
    }

    private void awaitTurn(Duration limit) {
        try {
            if (!creating.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new StoreUnavailableException(
                        "nothing was changed: other rooms with a history took longer than " + limit.toMillis()
                                + " ms to create or resize; try again",
                        null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("nothing was changed: the node is stopping", e);
        }
    }

    /** Returns why a room with this history is refused; empty if it fits into the budget. */
    private Optional<Rejection> findRejection(RoomPolicy wanted) {
        long used = used();
        long most = mostBytes.getAsLong();
        return used + size(wanted) <= most
                ? Optional.empty()
                : Optional.of(new Rejection.HistoryFull(used, size(wanted), most));
    }

    /** Returns why a history may not grow from one policy to another; empty if it fits into the budget. */
    Optional<Rejection> findRejection(RoomPolicy before, RoomPolicy after) {
        long others = used() - size(before);
        long most = mostBytes.getAsLong();
        return others + size(after) <= most
                ? Optional.empty()
                : Optional.of(new Rejection.HistoryFull(others, size(after), most));
    }

    /** Returns the size that a room counts as; zero without a history. A queue counts with all that both its streams can hold. */
    long size(RoomPolicy policy) {
        return policy.history()
                .map(limits -> policy.isQueue() ? QueueSizes.of(limits).reservedBytes() : limits.maxBytes())
                .map(bytes -> replicas.getAsInt() == 1 ? bytes : Math.max(bytes, LEAST_IN_CLUSTER))
                .orElse(0L);
    }

    long limit() {
        return mostBytes.getAsLong();
    }

    long used() {
        return store.roomsWithStreams().stream()
                .map(Room::policy)
                .mapToLong(this::size)
                .sum();
    }
}
