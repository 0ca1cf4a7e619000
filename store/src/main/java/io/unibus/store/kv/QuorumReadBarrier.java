package io.unibus.store.kv;

import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreUnusableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read barrier that all readers of one bucket share. The number of its writes depends on the time and not on the
 * number of reads, and it writes nothing while nobody reads. Thread-safe, without a thread of its own; the caller who
 * created it closes it.
 *
 * <p>It waits for one write at a time. A write that is not acknowledged within {@value #OVERDUE_MILLIS} ms is followed
 * by another, but still counts when its acknowledgement arrives. After the operation timeout without a confirmation,
 * the quorum counts as lost: reads then fail at once instead of waiting, and the barrier keeps trying as long as reads
 * arrive. The first read after a pause of the operation timeout waits again.
 */
public final class QuorumReadBarrier implements ReadBarrier, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorumReadBarrier.class);
    private static final long OVERDUE_MILLIS = 250;
    private static final Duration OVERDUE = Duration.ofMillis(OVERDUE_MILLIS);
    private static final Duration FETCH_DELAY = Duration.ofMillis(50);
    private static final Duration RETRY_DELAY = Duration.ofMillis(25);
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final KvBucket bucket;
    private final AppliedPosition applied;
    private final BucketWriter writer;
    private final TaskTimer timer;
    private final LongSupplier nanoTime;
    private final InstantSource wallClock;
    private final Limits limits;
    private final String key;

    private final Object lock = new Object();
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable TimedConfirmation latest;
    private @Nullable Attempt running;
    private boolean deadlineIsTimed;
    private boolean lost;
    private long keepTryingUntil;
    private boolean closed;
    /** The reason for which the bucket can never be read again. */
    private @Nullable StoreUnusableException unusable;

    private long puts;
    private long confirmed;
    private long timesLost;

    /**
     * Creates the read barrier; it begins to write with the first read.
     *
     * @param node the name of this node, in characters that a key may have
     */
    public QuorumReadBarrier(
            KvBucket bucket,
            AppliedPosition applied,
            BucketWriter writer,
            TaskTimer timer,
            LongSupplier nanoTime,
            InstantSource wallClock,
            Limits limits,
            String node) {
        this.bucket = bucket;
        this.applied = applied;
        this.writer = writer;
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.wallClock = wallClock;
        this.limits = limits;
        this.key = "_fence." + node;
    }

    /**
     * The time limits of a read barrier.
     *
     * @param operation the operation timeout: how long a read may wait for its confirmation
     * @param staleness the maximum staleness of a read; zero makes every read linearizable
     */
    public record Limits(Duration operation, Duration staleness) {
        /**
         * Returns the maximum age of a confirmation when the result is returned. It is never shorter than one attempt
         * may take.
         */
        Duration oldest() {
            if (staleness.isZero()) {
                return operation;
            }
            return staleness.compareTo(OVERDUE) > 0 ? staleness : OVERDUE;
        }
    }

    /**
     * The counters of a read barrier.
     *
     * @param puts the writes that were sent
     * @param confirmed the writes that were acknowledged and applied
     * @param timesLost how often the quorum was lost
     * @param lost whether the quorum is lost now
     */
    record Figures(long puts, long confirmed, long timesLost, boolean lost) {}

    /**
     * A read that waits for a confirmation begun at {@code notBefore} or later, in nanoseconds of the monotonic clock.
     */
    private record Waiter(long notBefore, long deadline, CompletableFuture<Confirmation> future) {}

    /** One write of the read barrier, compared by identity. */
    private static final class Attempt {}

    private final class TimedConfirmation implements Confirmation {
        private final ClockReading begun;
        private final AppliedPosition.ViewVersion version;

        TimedConfirmation(ClockReading begun, AppliedPosition.ViewVersion version) {
            this.begun = begun;
            this.version = version;
        }

        @Override
        public boolean isCurrent() {
            return begun.until(ClockReading.now(nanoTime, wallClock)).compareTo(limits.oldest()) <= 0
                    && applied.isValid(version);
        }
    }

    @Override
    public CompletableFuture<Confirmation> boundedStale() {
        return confirmationWithin(limits.staleness());
    }

    /** Returns whether the next write should begin, so that reads need not wait when this confirmation expires. */
    private boolean isRenewalDue(TimedConfirmation confirmation, long now) {
        return (now - confirmation.begun.nanos()) * 2 > limits.staleness().toNanos();
    }

    @Override
    public CompletableFuture<Confirmation> linearizable() {
        return confirmationWithin(Duration.ZERO);
    }

    @Override
    public void awaitApplied(long revision) {
        try {
            awaitAppliedOrFetch(revision).get(limits.operation().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unconfirmed("interrupted", e);
        } catch (TimeoutException e) {
            throw unconfirmed("the view did not reach revision " + revision + " in time", e);
        } catch (ExecutionException e) {
            throw unconfirmed(String.valueOf(e.getCause()), e);
        }
    }

    @Override
    public void discardView() {
        applied.rebuild();
    }

    public Figures figures() {
        synchronized (lock) {
            return new Figures(puts, confirmed, timesLost, lost);
        }
    }

    @Override
    public void close() {
        List<Waiter> failing;
        synchronized (lock) {
            closed = true;
            failing = new ArrayList<>(waiters);
            waiters.clear();
        }
        fail(failing, "the store is closed", null);
    }

    private CompletableFuture<Confirmation> confirmationWithin(Duration staleness) {
        Waiter waiter;
        Attempt attempt;
        boolean startTimer;
        synchronized (lock) {
            long now = nanoTime.getAsLong();
            long notBefore = now - staleness.toNanos();
            TimedConfirmation confirmation = latest;
            if (closed) {
                return CompletableFuture.failedFuture(unconfirmed("the store is closed", null));
            }
            if (unusable != null) {
                return CompletableFuture.failedFuture(unconfirmed(String.valueOf(unusable.getMessage()), unusable));
            }
            if (confirmation != null && confirmation.begun.nanos() - notBefore >= 0 && confirmation.isCurrent()) {
                waiter = new Waiter(notBefore, now, CompletableFuture.completedFuture(confirmation));
                attempt = isRenewalDue(confirmation, now) ? newAttempt() : null;
                startTimer = false;
            } else if (lost && keepTryingUntil - now > 0) {
                keepTryingUntil = now + limits.operation().toNanos();
                waiter = new Waiter(
                        notBefore,
                        now,
                        CompletableFuture.failedFuture(unconfirmed("it is lost and not back yet", null)));
                attempt = newAttempt();
                startTimer = false;
            } else {
                waiter = new Waiter(notBefore, now + limits.operation().toNanos(), new CompletableFuture<>());
                waiters.add(waiter);
                attempt = newAttempt();
                startTimer = !deadlineIsTimed;
                deadlineIsTimed = true;
            }
        }
        begin(attempt);
        if (startTimer) {
            timer.after(limits.operation(), this::checkDeadline);
        }
        // If this store's timer is shut down, the timeout of the platform's timer still ends the wait.
        return waiter.future.isDone()
                ? waiter.future
                : waiter.future
                        .copy()
                        .orTimeout(limits.operation().plus(GRACE).toNanos(), TimeUnit.NANOSECONDS)
                        .exceptionally(failure -> {
                            throw new CompletionException(asStoreException(failure));
                        });
    }

    private StoreException asStoreException(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof DamagedBucketException damaged) {
            return damaged;
        }
        return cause instanceof QuorumUnconfirmedException unconfirmed
                ? unconfirmed
                : unconfirmed("no answer in time", cause);
    }

    /** Returns a new attempt, or null while one is under way. Called with the lock held. */
    private @Nullable Attempt newAttempt() {
        if (running != null || closed) {
            return null;
        }
        Attempt attempt = new Attempt();
        running = attempt;
        return attempt;
    }

    private boolean isWanted() {
        return !closed && (!waiters.isEmpty() || (lost && keepTryingUntil - nanoTime.getAsLong() > 0));
    }

    private void begin(@Nullable Attempt attempt) {
        if (attempt != null) {
            var unused = applied.awaitConsistent().whenComplete((version, failure) -> {
                if (failure == null) {
                    send(attempt, version);
                } else {
                    failIfUnreadable(failure);
                    failed(attempt);
                }
            });
        }
    }

    /** Fails all waiting reads at once if the bucket can never be read again, or is damaged. */
    private void failIfUnreadable(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StoreUnusableException found) {
            synchronized (lock) {
                unusable = found;
            }
            fail(takeWaiters(), String.valueOf(found.getMessage()), found);
        } else if (cause instanceof DamagedBucketException damaged) {
            takeWaiters().forEach(waiter -> waiter.future.completeExceptionally(damaged));
        }
    }

    private List<Waiter> takeWaiters() {
        synchronized (lock) {
            List<Waiter> taken = new ArrayList<>(waiters);
            waiters.clear();
            return taken;
        }
    }

    private void send(Attempt attempt, AppliedPosition.ViewVersion version) {
        ClockReading begun;
        synchronized (lock) {
            if (closed) {
                return;
            }
            begun = ClockReading.now(nanoTime, wallClock);
            puts++;
        }
        timer.after(OVERDUE, () -> overdue(attempt));
        var unused = writer.put(bucket, key, new byte[0], Precondition.NOTHING)
                .thenCompose(revision -> applied(revision, version))
                .whenComplete((done, failure) -> {
                    if (failure == null && applied.isValid(version)) {
                        confirmed(attempt, new TimedConfirmation(begun, version));
                    } else {
                        failed(attempt);
                    }
                });
    }

    private CompletableFuture<Void> applied(OptionalLong revision, AppliedPosition.ViewVersion version) {
        if (revision.isEmpty()) {
            return CompletableFuture.failedFuture(unconfirmed("the write of the read barrier was refused", null));
        }
        if (revision.getAsLong() <= version.applied()) {
            applied.rebuild();
            return CompletableFuture.failedFuture(unconfirmed("the bucket was deleted and created again", null));
        }
        return awaitAppliedOrFetch(revision.getAsLong());
    }

    private CompletableFuture<Void> awaitAppliedOrFetch(long revision) {
        CompletableFuture<Void> reached = applied.awaitApplied(revision);
        if (!reached.isDone()) {
            fetchWhenStalled(revision, reached);
        }
        return reached;
    }

    /**
     * Fetches a revision once the view stands still before it and has nothing left to apply. A server republishes an entry
     * before it acknowledges the write, so the entry was most likely lost. Any other view is only behind, as on a busy host or
     * after a garbage collection, and a repair would stop all reads and add to the load.
     */
    private void fetchWhenStalled(long revision, CompletableFuture<Void> reached) {
        long before = applied.applied();
        timer.after(FETCH_DELAY, () -> {
            if (reached.isDone()) {
                return;
            }
            if (applied.hasBacklog() || applied.applied() > before) {
                fetchWhenStalled(revision, reached);
            } else {
                applied.fetch(revision);
            }
        });
    }

    private void confirmed(Attempt attempt, TimedConfirmation confirmation) {
        List<Waiter> served = new ArrayList<>();
        Attempt next = null;
        boolean back;
        synchronized (lock) {
            back = lost && confirmed > 0;
            confirmed++;
            lost = false;
            if (latest == null || confirmation.begun.nanos() - latest.begun.nanos() > 0 || !latest.isCurrent()) {
                latest = confirmation;
            }
            for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
                Waiter waiter = all.next();
                if (confirmation.begun.nanos() - waiter.notBefore >= 0) {
                    served.add(waiter);
                    all.remove();
                }
            }
            if (running == attempt) {
                running = null;
            }
            if (!waiters.isEmpty()) {
                next = newAttempt();
            }
        }
        if (back) {
            log.info("the quorum of {} is back: reads work again", bucket.bucketName());
        }
        begin(next);
        served.forEach(waiter -> waiter.future.complete(confirmation));
    }

    private void failed(Attempt attempt) {
        synchronized (lock) {
            if (running != attempt) {
                return;
            }
        }
        timer.after(RETRY_DELAY, () -> overdue(attempt));
    }

    /** Begins another attempt in place of an overdue one, if reads still wait. */
    private void overdue(Attempt attempt) {
        Attempt next = null;
        synchronized (lock) {
            if (running != attempt) {
                return;
            }
            running = null;
            if (isWanted()) {
                next = newAttempt();
            }
        }
        begin(next);
    }

    private void checkDeadline() {
        List<Waiter> failing = List.of();
        boolean justLost = false;
        boolean hadQuorum;
        long left = 0;
        synchronized (lock) {
            hadQuorum = confirmed > 0;
            long now = nanoTime.getAsLong();
            left = waiters.isEmpty() ? 0 : waiters.get(0).deadline - now;
            deadlineIsTimed = left > 0;
            if (!waiters.isEmpty() && left <= 0) {
                failing = new ArrayList<>(waiters);
                waiters.clear();
                justLost = !lost;
                lost = true;
                timesLost += justLost ? 1 : 0;
                keepTryingUntil = now + limits.operation().toNanos();
            }
        }
        if (left > 0) {
            timer.after(Duration.ofNanos(left), this::checkDeadline);
        }
        if (justLost && hadQuorum) {
            log.warn(
                    "no quorum of {} within {} ms: reads fail until it is back",
                    bucket.bucketName(),
                    limits.operation().toMillis());
        } else if (justLost) { // as long as a large bucket is being read for the first time
            log.info("{} is not read yet: reads fail until it is", bucket.bucketName());
        }
        fail(
                failing,
                "no write was acknowledged and applied within "
                        + limits.operation().toMillis() + " ms",
                null);
    }

    private void fail(List<Waiter> failing, String why, @Nullable Throwable cause) {
        if (!failing.isEmpty()) {
            StoreException failure = unconfirmed(why, cause);
            failing.forEach(waiter -> waiter.future.completeExceptionally(failure));
        }
    }

    private QuorumUnconfirmedException unconfirmed(String why, @Nullable Throwable cause) {
        return new QuorumUnconfirmedException(
                "no quorum of " + bucket.bucketName() + " confirmed the read: " + why + "; try again", cause);
    }
}
