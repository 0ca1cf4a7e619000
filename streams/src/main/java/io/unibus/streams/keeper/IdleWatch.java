package io.unibus.streams.keeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Finds the stored values that their owners no longer renew. It compares no wall clocks, which may differ or jump. Thread-safe. */
public final class IdleWatch<T> {
    private final Duration lifetime;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<T, Long> firstSeen = new HashMap<>();

    public IdleWatch(Duration lifetime, LongSupplier nanoTime) {
        this.lifetime = lifetime;
        this.nanoTime = nanoTime;
    }

    /** Takes all present values, and returns those that have been there unchanged for their lifetime. */
    public synchronized Set<T> idleAmong(Collection<T> present) {
        long now = nanoTime.getAsLong();
        firstSeen.keySet().retainAll(present);
        for (T value : present) {
            firstSeen.putIfAbsent(value, now);
        }
        return firstSeen.entrySet().stream()
                .filter(seen -> now - seen.getValue() >= lifetime.toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    public synchronized boolean isEmpty() {
        return firstSeen.isEmpty();
    }
}
