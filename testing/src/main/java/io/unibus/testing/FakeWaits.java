package io.unibus.testing;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The waits of a fake job in a time of their own, which passes only when none of them can end otherwise. Not thread-safe. */
final class FakeWaits {
    private static final long ENDLESS = Long.MAX_VALUE;

    /** @param awaited what it waits for, and how a test provides that */
    private record Wait(boolean isNew, long begun, long deadline, BooleanSupplier isProvided, String awaited) {}

    private final Map<String, Wait> waits = new HashMap<>();
    private long now;

    /** Returns the time at which a wait has ended. A new one is pending, so that the test sees a replay. */
    Optional<Long> poll(
            String name, boolean isNew, Optional<Duration> timeout, BooleanSupplier isProvided, String awaited) {
        Wait old = waits.get(name);
        long begun = isNew || old == null ? now : old.begun();
        Wait wait = new Wait(
                isNew, begun, timeout.map(limit -> begun + limit.toMillis()).orElse(ENDLESS), isProvided, awaited);
        waits.put(name, wait);
        return Optional.of(endOf(wait)).filter(end -> !isNew && end <= now);
    }

    long now() {
        return now;
    }

    /** Returns whether a wait for a time has ended. */
    boolean pause(String name, long until) {
        waits.put(name, new Wait(false, now, until, () -> false, "its pause"));
        return until <= now;
    }

    private static long endOf(Wait wait) {
        return wait.isProvided().getAsBoolean() ? wait.begun() : wait.deadline();
    }

    /** Returns the milliseconds until the first of some waits ends; empty if none ever does. */
    Optional<Long> timeUntilFirstOf(List<String> names) {
        return names.stream()
                .map(this::named)
                .map(FakeWaits::endOf)
                .filter(end -> end != ENDLESS)
                .min(Long::compare)
                .map(end -> Math.max(0, end - now));
    }

    /** Lets time pass until the first of some waits ends. If none ever does, and all have had their replay, it returns what they wait for. */
    Optional<String> passUntilFirstOf(List<String> names) {
        Optional<Long> time = timeUntilFirstOf(names);
        now += time.orElse(0L);
        return time.isPresent() || names.stream().map(this::named).anyMatch(Wait::isNew)
                ? Optional.empty()
                : names.stream().findFirst().map(this::named).map(Wait::awaited);
    }

    private Wait named(String name) {
        return Objects.requireNonNull(waits.get(name));
    }
}
