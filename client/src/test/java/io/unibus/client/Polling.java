package io.unibus.client;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits for a condition with Awaitility. The condition is first checked at once, and always on the caller's thread. What it throws ends
 * the wait, but what other threads throw does not.
 */
public record Polling(Duration interval) {
    public static Polling everyMillis(long millis) {
        return new Polling(Duration.ofMillis(millis));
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
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    .atMost(limit.compareTo(interval) > 0 ? limit : interval)
                    .until(condition, result -> {
                        holds.set(result);
                        return result;
                    });
            return true;
        } catch (ConditionTimeoutException e) {
            return holds.get();
        }
    }
}
