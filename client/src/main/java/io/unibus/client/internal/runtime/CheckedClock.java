package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The host's wall clock, without the jumps that no node confirms. After a jump, the time goes on by the monotonic clock. Each
 * answer of a node then decides between the two, so a node can never bring in a time of its own. Thread-safe.
 */
public final class CheckedClock implements InstantSource {
    /** The largest step that is followed at once. It is well below the 30 s by which a node lets a signature's time differ. */
    private static final Duration MAX_STEP = Duration.ofSeconds(10);

    /** The largest difference at which a node's time confirms another. Nodes that verify no signatures allow so much. */
    private static final Duration MAX_DIFFERENCE = Duration.ofMinutes(5);

    /** The time for which a confirmed jump may still be wrong, since the node may run on the same host. */
    private static final Duration PROBATION = Duration.ofHours(1);

    private final InstantSource host;
    private final LongSupplier nanoTime;

    /** The time at which the monotonic clock showed 0. */
    @GuardedBy("this")
    private Instant origin;

    /** The error of the host's clock at the last answer that confirmed this one; empty before the first. */
    @GuardedBy("this")
    private Optional<Duration> knownError = Optional.empty();

    @GuardedBy("this")
    private boolean isDisputed;

    @GuardedBy("this")
    private boolean hasSeenTime;

    @GuardedBy("this")
    private Duration leap = Duration.ZERO;

    @GuardedBy("this")
    private long leaptAt;

    public CheckedClock(InstantSource host, LongSupplier nanoTime) {
        this.host = host;
        this.nanoTime = nanoTime;
        this.origin = host.instant().minusNanos(nanoTime.getAsLong());
    }

    public static CheckedClock ofSystem() {
        return new CheckedClock(InstantSource.system(), System::nanoTime);
    }

    @Override
    public synchronized Instant instant() {
        return timeAt(host.instant());
    }

    @GuardedBy("this")
    private Instant timeAt(Instant shown) {
        long nanos = nanoTime.getAsLong();
        Instant expected = origin.plusNanos(nanos);
        if (Math.abs(shown.toEpochMilli() - expected.toEpochMilli()) > MAX_STEP.toMillis()) {
            return expected;
        }
        origin = shown.minusNanos(nanos);
        return shown;
    }

    /** Returns how far the host's clock is ahead of this one. */
    public synchronized Duration hostError() {
        Instant shown = host.instant();
        Instant time = timeAt(shown);
        return time.equals(shown) ? Duration.ZERO : Duration.between(time, shown);
    }

    /** Returns false from a jump until a node has decided about it, and while all answers so far have had another time. */
    public synchronized boolean isSettled() {
        Duration error = hostError();
        return knownError
                .map(known -> error.isZero() || isWithin(MAX_STEP, error.minus(known)))
                .orElse(error.isZero() && !isDisputed);
    }

    /** Returns whether any answer has confirmed this clock. */
    public synchronized boolean wasConfirmed() {
        return knownError.isPresent();
    }

    /** Returns how far this clock has lately jumped ahead together with a node's. */
    public synchronized Duration recentLeap() {
        return nanoTime.getAsLong() - leaptAt < PROBATION.toNanos() ? leap : Duration.ZERO;
    }

    /**
     * Takes the answer of a node.
     *
     * @param errorBefore the {@link #hostError} before the request, since an answer from before a jump says nothing about it
     * @param nodeTime empty if the answer has none. The host's clock then counts, but only if no answer has ever had a time
     */
    public synchronized void answered(Duration errorBefore, Optional<Instant> nodeTime) {
        Instant shown = host.instant();
        Duration error = Duration.between(timeAt(shown), shown);
        hasSeenTime |= nodeTime.isPresent();
        if (!isWithin(MAX_STEP, error.minus(errorBefore)) || (hasSeenTime && nodeTime.isEmpty())) {
            return;
        }
        Duration hostAhead = Duration.between(nodeTime.orElse(shown), shown);
        Duration ownAhead = hostAhead.minus(error);
        if (isWithin(MAX_DIFFERENCE, hostAhead) && isWithin(ownAhead.abs(), hostAhead)) {
            follow(error);
        } else if (isWithin(MAX_DIFFERENCE, ownAhead)) {
            if (!isSettled()) {
                ClientLog.warn(
                        "the clock of this host has jumped to {0}, unlike that of the node: set it. Queues and requests"
                                + " ignore the jump",
                        shown);
            }
            knownError = Optional.of(error);
        } else {
            isDisputed = true;
        }
    }

    @GuardedBy("this")
    private void follow(Duration jump) {
        if (!jump.isZero() && knownError.isPresent()) {
            leap = recentLeap().plus(jump);
            leaptAt = nanoTime.getAsLong();
        }
        origin = origin.plus(jump);
        knownError = Optional.of(Duration.ZERO);
    }

    private static boolean isWithin(Duration limit, Duration difference) {
        return difference.abs().compareTo(limit) <= 0;
    }
}
