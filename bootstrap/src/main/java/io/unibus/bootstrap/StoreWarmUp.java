package io.unibus.bootstrap;

import io.unibus.protocol.RoomId;
import io.unibus.store.PageRequest;
import io.unibus.store.Store;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a store that was just opened answers reads. A replicated store first reads its buckets, which takes some seconds for a
 * hundred thousand records.
 */
public final class StoreWarmUp {
    private static final Logger log = LoggerFactory.getLogger(StoreWarmUp.class);

    private static final PageRequest<RoomId> ONE_ROOM = PageRequest.first(1);
    private static final long PAUSE_MILLIS = 20;
    private static final long LOG_INTERVAL_MILLIS = 5_000;

    private final Store store;
    private final TimeSource time;

    public StoreWarmUp(Store store, TimeSource time) {
        this.store = store;
        this.time = time;
    }

    /**
     * Returns whether the store answers reads. It gives up after the limit, when {@code isStopping}, and when it is interrupted.
     *
     * @throws StoreUnusableException when the store can never answer
     */
    public boolean await(Duration limit, BooleanSupplier isStopping) {
        long begin = time.nanoTime().getAsLong();
        long logged = begin;
        while (!isStopping.getAsBoolean()) {
            String reason;
            try {
                store.hasAdmin();
                store.rooms(ONE_ROOM);
                return true;
            } catch (QuorumUnconfirmedException | StoreUnavailableException e) {
                throwIfUnusable(e);
                reason = String.valueOf(e.getMessage());
            }
            if (time.millisSince(begin) >= limit.toMillis()) {
                log.warn(
                        "the store does not answer reads after {} s; requests get 503 until it does: {}",
                        limit.toSeconds(),
                        reason);
                return false;
            }
            if (time.millisSince(logged) >= LOG_INTERVAL_MILLIS) {
                logged = time.nanoTime().getAsLong();
                log.info("the records of the cluster are being read, for {} s so far", time.millisSince(begin) / 1_000);
            }
            try {
                time.sleeper().sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    private static void throwIfUnusable(StoreException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof StoreUnusableException unusable) {
                throw unusable;
            }
        }
    }
}
