package io.unibus.testsupport;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits for a condition with Awaitility. The condition is first checked at once, and always on the caller's thread. What it throws ends
 * the wait, but what other threads throw does not. A costly check is followed by a longer pause, or it would take the processor from what it
 * waits for.
 */
public record Polling(Duration interval) {
    private static final int PAUSE_PER_CHECK = 4;
    private static final Duration LONGEST_EXTRA_PAUSE = Duration.ofMillis(200);

    public static Polling everyMillis(long millis) {
        return new Polling(Duration.ofMillis(millis));
    }

    /** Waits until a condition holds, and fails the test at the {@link HangLimit}. */
    public void await(String what, Callable<Boolean> condition) {
        await(what, HangLimit.DURATION, condition);
    }

    /** Waits until a condition holds, and fails the test at the limit. */
    public void await(String what, Duration limit, Callable<Boolean> condition) {
        if (!holdsWithin(limit, condition)) {
            throw new AssertionError("waited " + limit.toMillis() + " ms in vain for " + what);
        }
    }

    /** Returns whether a condition came to hold. A check that ends after the limit still counts. */
    public boolean holdsWithin(Duration limit, Callable<Boolean> condition) {
        AtomicBoolean holds = new AtomicBoolean();
        AtomicLong checkNanos = new AtomicLong();
        Callable<Boolean> timed = () -> {
            long begin = System.nanoTime();
            holds.set(condition.call());
            checkNanos.set(System.nanoTime() - begin);
            return holds.get();
        };
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval((count, previous) -> pauseAfter(checkNanos.get()))
                    .atMost(limit.compareTo(interval) > 0 ? limit : interval)
                    .until(timed);
            return true;
        } catch (ConditionTimeoutException e) {
            return holds.get();
        }
    }

    private Duration pauseAfter(long checkNanos) {
        return interval.plusNanos(Math.min(PAUSE_PER_CHECK * checkNanos, LONGEST_EXTRA_PAUSE.toNanos()));
    }
}
