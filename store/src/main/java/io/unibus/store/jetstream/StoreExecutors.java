package io.unibus.store.jetstream;

import io.unibus.store.errors.StoreException;
import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background tasks of a store: single tasks one after the other on one thread, and a repeated task on another.
 * A single task begins {@value #GATHER_MILLIS} ms after its submission, so that one run does the work of many changes.
 * Tasks that have not begun when the store is closed are dropped; a later repair does their work. Thread-safe; the
 * store closes it.
 */
final class StoreExecutors implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreExecutors.class);
    private static final long GATHER_MILLIS = 200;
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    private final ScheduledThreadPoolExecutor delayed =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("unibus-projector"));
    private final ScheduledThreadPoolExecutor repeating =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("unibus-repair"));

    /** Schedules a task. @throws java.util.concurrent.RejectedExecutionException when the store is closed */
    @Override
    public void execute(Runnable task) {
        var unused = delayed.schedule(() -> runLogged(task), GATHER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Runs a task repeatedly, with about this interval between the end of one run and the next. Exceptions are logged
     * and do not end it.
     */
    void repeat(Runnable task, Duration interval) {
        long jittered = (long) (interval.toNanos() * ThreadLocalRandom.current().nextDouble(0.75, 1.25));
        var unused = repeating.schedule(
                () -> {
                    runLogged(task);
                    if (!repeating.isShutdown()) {
                        repeat(task, interval);
                    }
                },
                jittered,
                TimeUnit.NANOSECONDS);
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (StoreException e) {
            LOG.debug("a background task was not finished and is retried later: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("a background task failed; report this", e);
        } catch (Error e) { // the executor would swallow it
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
    }

    @Override
    public void close() {
        delayed.shutdownNow();
        repeating.shutdownNow();
        try {
            boolean ended = delayed.awaitTermination(CLOSE_LIMIT.toNanos(), TimeUnit.NANOSECONDS)
                    && repeating.awaitTermination(CLOSE_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
            if (!ended) {
                LOG.debug("background writes are still running; they end with their own time limit");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
