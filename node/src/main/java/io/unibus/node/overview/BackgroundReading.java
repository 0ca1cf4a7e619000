package io.unibus.node.overview;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.store.thread.DaemonThreads;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads on a thread of its own, one reading at a time, so that a large or hanging source holds up no caller for long. Thread-safe. */
final class BackgroundReading<T> {
    private static final Logger log = LoggerFactory.getLogger(BackgroundReading.class);
    private static final long WAIT_MILLIS = 500;

    private final String name;
    private final Supplier<T> source;
    private volatile Optional<T> last = Optional.empty();

    @GuardedBy("this")
    private @Nullable Thread reader;

    /** @param source must end or fail by itself, also once the node has stopped */
    BackgroundReading(String name, Supplier<T> source) {
        this.name = name;
        this.source = source;
    }

    /** Returns a new reading if that is quick, and else the last one. Empty before the first one, and after a failure. */
    Optional<T> get() {
        try {
            runningReader().join(WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return last;
    }

    private synchronized Thread runningReader() {
        if (reader == null || !reader.isAlive()) {
            reader = DaemonThreads.create(name, this::read);
            reader.start();
        }
        return reader;
    }

    private void read() {
        try {
            last = Optional.of(source.get());
        } catch (RuntimeException e) {
            last = Optional.empty();
            log.debug("{} has failed", name, e);
        }
    }
}
