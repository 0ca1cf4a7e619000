package io.unibus.cluster;

import io.unibus.testsupport.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions that other processes bring about. Looks at them again and again, until a limit. */
public final class Await {
    private static final long STEP_MILLIS = 5;

    private Await() {}

    /** Waits until a condition holds, and returns how long that took. */
    public static Duration until(String what, Duration limit, BooleanSupplier condition) {
        long begin = System.nanoTime();
        value(what, limit, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    public static <T> T value(String what, Duration limit, Supplier<Optional<T>> source) {
        List<T> found = new ArrayList<>();
        Polling.everyMillis(STEP_MILLIS)
                .await(what, limit, () -> source.get().map(found::add).isPresent());
        return found.get(0);
    }

    /** Sleeps for a time, such as one chosen at random. To wait for a condition, use {@link #until}. */
    public static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
