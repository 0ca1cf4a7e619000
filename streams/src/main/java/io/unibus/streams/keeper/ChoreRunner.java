package io.unibus.streams.keeper;

import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.PeriodicService;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs the chores of one keeper, periodically and when woken. With one thread, which is the default, no two run at once.
 * Thread-safe; closed by the keeper.
 */
public final class ChoreRunner implements AutoCloseable {
    private final PeriodicService worker;
    private final ChoreFailures failures;
    private final Duration period;
    private final LongSupplier nanoTime;

    /** The chores that were woken and wait or run, and whether they need another run after that. */
    private final Map<Chore, Boolean> woken = new ConcurrentHashMap<>();

    private volatile OptionalLong succeededAt = OptionalLong.empty();

    ChoreRunner(String name, Logger log, Duration period, LongSupplier nanoTime) {
        this.worker = new PeriodicService(name + "-keeper", log);
        this.failures = new ChoreFailures(log, nanoTime);
        this.period = period;
        this.nanoTime = nanoTime;
    }

    /** Returns the usual pause between two passes. */
    public Duration period() {
        return period;
    }

    public void useThreads(int count) {
        worker.useThreads(count);
    }

    /** Makes a pass now, and another after each pause. No pause is longer than the {@link #period}. */
    public void repeat(Chore chore, Duration pause, Runnable pass) {
        repeat(chore, pause, pause, pass);
    }

    /** Repeats a pass with another pause after a failure. */
    public void repeat(Chore chore, Duration pause, Duration afterFailure, Runnable pass) {
        succeededAt = OptionalLong.of(nanoTime.getAsLong());
        AtomicBoolean isUnavailable = new AtomicBoolean();
        Supplier<Duration> next = () -> Collections.min(List.of(isUnavailable.get() ? afterFailure : pause, period));
        worker.repeat(chore.subject(), Duration.ZERO, next, () -> {
            isUnavailable.set(false); // a bug is not tried again sooner
            isUnavailable.set(!attempt(chore, pass));
            if (!isUnavailable.get() && !failures.isAnyFailing()) {
                succeededAt = OptionalLong.of(nanoTime.getAsLong());
            }
        });
    }

    /** Makes a run of a chore begin after this call. Calls for one chore must give the same work: they share runs, which never overlap. */
    public void wake(Chore chore, Runnable work) {
        if (!woken.merge(chore, false, (earlier, unused) -> true)) {
            worker.execute(() -> runWoken(chore, work));
        }
    }

    private void runWoken(Chore chore, Runnable work) {
        woken.put(chore, false);
        try {
            attempt(chore, work);
        } finally {
            if (!woken.remove(chore, false)) {
                worker.execute(() -> runWoken(chore, work));
            }
        }
    }

    /** Runs a chore in the caller's thread. Returns false if a stream or the store is unavailable, which it reports. */
    public boolean attempt(Chore chore, Runnable work) {
        try {
            work.run();
            failures.succeeded(chore);
            return true;
        } catch (RuntimeException e) {
            if (!isClosed()) {
                failures.failed(chore, e);
            }
            if (e instanceof StreamUnavailableException || e instanceof StoreException) {
                return false;
            }
            throw e;
        }
    }

    public void after(long millis, Runnable task) {
        worker.after(millis, task);
    }

    /** Returns the time since a pass ended with no chore failing, or else since the start; empty before the start. */
    Optional<Duration> sinceSuccess() {
        return succeededAt.stream()
                .mapToObj(at -> Duration.ofNanos(nanoTime.getAsLong() - at))
                .findFirst();
    }

    public boolean isClosed() {
        return worker.isClosed();
    }

    @Override
    public void close() {
        worker.close();
    }
}
