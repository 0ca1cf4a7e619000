package io.unibus.store.kv;

import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The read barrier of one bucket. It makes reads from a view in memory safe: it writes to the bucket, which only a
 * quorum can acknowledge, and waits until the bucket's follower has applied that write. The view then has everything
 * that was acknowledged before. Thread-safe.
 *
 * <p>A read takes three steps: wait for a {@link Confirmation}, read the view, and return the result only if the
 * confirmation {@linkplain Confirmation#isCurrent is still current}. Otherwise begin again. {@link #readLinearizable}
 * does so for a single bucket.
 */
public interface ReadBarrier {
    /**
     * Begins a read with bounded staleness. The future completes when the view has every write that was acknowledged up
     * to the configured maximum staleness before this call. It fails with {@link QuorumUnconfirmedException} when no
     * quorum confirms that within the operation timeout, and with {@link StoreUnavailableException} while damage keeps
     * the view from being filled. Does not block.
     */
    CompletableFuture<Confirmation> boundedStale();

    /**
     * Begins a linearizable read. The future completes when the view has every write that was acknowledged before this
     * call, and fails like that of {@link #boundedStale}. Does not block.
     */
    CompletableFuture<Confirmation> linearizable();

    /**
     * Waits until the view has applied a revision. @throws QuorumUnconfirmedException when it has not within the
     * operation timeout
     */
    void awaitApplied(long revision);

    /** Discards the view, if the bucket has one, and all confirmations of it. Reads wait until it is filled again. */
    void discardView();

    /**
     * Waits until the view has applied a write of this process that a quorum acknowledged, so that later reads in this
     * process see it. Returns normally also after the operation timeout: the write is durable in any case, and only
     * reads here may miss it for another moment.
     */
    default void awaitVisible(long revision) {
        try {
            awaitApplied(revision);
        } catch (QuorumUnconfirmedException e) {
            // The write is durable. Until the view has caught up, reads fail or return the state before it.
        }
    }

    /**
     * Reads the view linearizably: with every write that was acknowledged before this call.
     *
     * @param read reads the view; called again when the view was rebuilt meanwhile
     * @throws QuorumUnconfirmedException when no quorum confirms the read by the deadline
     */
    default <T> T readLinearizable(Supplier<T> read, Deadline deadline) {
        do {
            Confirmation confirmation = await(linearizable(), deadline);
            T seen = read.get();
            if (confirmation.isCurrent()) {
                return seen;
            }
        } while (!deadline.hasPassed());
        throw new QuorumUnconfirmedException("the view was rebuilt during every attempt to read it; try again", null);
    }

    /** Waits for {@link #boundedStale}. @throws QuorumUnconfirmedException when no quorum confirmed in time */
    default Confirmation confirm() {
        return await(boundedStale());
    }

    /** Waits for {@link #linearizable}. @throws QuorumUnconfirmedException when no quorum confirmed in time */
    default Confirmation confirmNow() {
        return await(linearizable());
    }

    /**
     * Waits for a future of this interface, which has a time limit of its own.
     *
     * @throws QuorumUnconfirmedException when no quorum confirmed in time
     */
    static Confirmation await(CompletableFuture<Confirmation> asked) {
        try {
            return asked.get();
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new QuorumUnconfirmedException("interrupted while waiting for a quorum", e);
        }
    }

    /**
     * Waits for a future of this interface, but no longer than until a deadline.
     *
     * @throws QuorumUnconfirmedException when no quorum confirmed in time
     */
    static Confirmation await(CompletableFuture<Confirmation> asked, Deadline deadline) {
        try {
            return asked.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (TimeoutException e) {
            throw new QuorumUnconfirmedException("no quorum confirmed the read in time; try again", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new QuorumUnconfirmedException("interrupted while waiting for a quorum", e);
        }
    }

    private static StoreException failure(ExecutionException e) {
        if (e.getCause() instanceof StoreUnavailableException damaged) {
            return new StoreUnavailableException(damaged.getMessage(), damaged);
        }
        return e.getCause() instanceof QuorumUnconfirmedException unconfirmed
                ? new QuorumUnconfirmedException(unconfirmed.getMessage(), unconfirmed)
                : new QuorumUnconfirmedException("the read barrier failed: " + e.getCause(), e.getCause());
    }

    /** The proof that a quorum acknowledged the view's state at some moment. It expires. */
    @FunctionalInterface
    interface Confirmation {
        /**
         * Returns whether a result that was read from the view after this confirmation may be returned now. It may not
         * when the confirmation is older than the maximum staleness, also because this process was paused, or when the
         * view was repaired or rebuilt since.
         */
        boolean isCurrent();
    }
}
