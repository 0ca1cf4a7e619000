package io.unibus.bootstrap.health;

import io.unibus.store.thread.DaemonThreads;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Runs a check periodically in a daemon thread. A check that fails is logged and repeated. Thread-safe; started once,
 * closed by whoever started it.
 */
public final class PeriodicTask implements AutoCloseable {
    private static final long CLOSE_MILLIS = 2_000;

    private final Logger log;
    private final String what;
    private final Check check;
    private final LongSupplier pauseMillis;
    private final Thread thread;
    private volatile long firstPauseMillis;

    @FunctionalInterface
    public interface Check {
        void check() throws InterruptedException;
    }

    /**
     * Creates the task. Call {@link #start} to begin.
     *
     * @param name the name of the thread
     * @param what the subject of the check, for the log
     * @param pauseMillis returns the pause before the next check; called after each check
     */
    public PeriodicTask(String name, Logger log, String what, Check check, LongSupplier pauseMillis) {
        this.log = log;
        this.what = what;
        this.check = check;
        this.pauseMillis = pauseMillis;
        this.thread = DaemonThreads.create(name, this::run);
    }

    public void start() {
        thread.start();
    }

    /** Starts the task with a pause before the first check. */
    public void startAfter(long millis) {
        firstPauseMillis = millis;
        start();
    }

    public boolean isStarted() {
        return thread.getState() != Thread.State.NEW;
    }

    private void run() {
        try {
            Thread.sleep(firstPauseMillis);
            while (!Thread.currentThread().isInterrupted()) {
                checkSafely();
                Thread.sleep(pauseMillis.getAsLong());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void checkSafely() throws InterruptedException {
        try {
            check.check();
        } catch (RuntimeException e) {
            log.warn("{} could not be checked", what, e);
        }
    }

    /** Stops the thread and waits for its end, at most two seconds. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
