package io.unibus.node.overview;

import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what was costly to read, so that polling is cheap. After a change it is read again, but only so often that
 * reading takes a twentieth of the time: a short list is always fresh, and a long one some seconds old. Thread-safe; one
 * caller reads at a time.
 */
final class CachedReading<T> {
    private static final int REST_PER_READING = 20;

    /** Keeps one slow reading, such as during an election, from hiding changes for long. */
    private static final Duration MAX_REST = Duration.ofSeconds(10);

    private final Supplier<T> source;
    private final long mostAge;
    private final LongSupplier nanoTime;
    private final AtomicBoolean hasChanged = new AtomicBoolean();

    /** Soft, since nobody may ever ask again. */
    private @Nullable SoftReference<T> kept;

    private long readAt;
    private long rest;

    /** @param mostAge after which it is read again in any case */
    CachedReading(Supplier<T> source, Duration mostAge, LongSupplier nanoTime) {
        this.source = source;
        this.mostAge = mostAge.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Notes that the source has changed. Never blocks. */
    void changed() {
        hasChanged.set(true);
    }

    synchronized T get() {
        long now = nanoTime.getAsLong();
        long age = now - readAt;
        @Nullable T value = kept == null ? null : kept.get();
        if (value != null && age < mostAge && (age < rest || !hasChanged.get())) {
            return value;
        }
        kept = null; // so that a failure leaves nothing outdated
        hasChanged.set(false);
        T fresh = source.get();
        readAt = nanoTime.getAsLong();
        rest = Math.min((readAt - now) * REST_PER_READING, MAX_REST.toNanos());
        kept = new SoftReference<>(fresh);
        return fresh;
    }
}
