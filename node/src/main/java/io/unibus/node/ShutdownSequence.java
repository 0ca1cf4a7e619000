package io.unibus.node;

import io.unibus.store.thread.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the shutdown steps of a node in the reverse of the order in which they were added. Each step has its own time
 * limit, and runs even if others failed. Thread-safe; runs once.
 */
final class ShutdownSequence {
    private static final Logger log = LoggerFactory.getLogger(ShutdownSequence.class);

    private final Deque<Step> steps = new ArrayDeque<>();
    private Duration limit = Duration.ZERO;
    private boolean begun;

    private record Step(String name, Duration limit, Runnable action) {}

    /**
     * Adds the step that undoes an action. Call it before the action.
     *
     * @throws StoppedException when the shutdown has begun; the action must then not be done
     */
    synchronized void add(String name, Duration limit, Runnable action) {
        if (begun) {
            throw new StoppedException();
        }
        steps.push(new Step(name, limit, action));
        this.limit = this.limit.plus(limit);
    }

    /** Returns the sum of the steps' time limits. */
    synchronized Duration limit() {
        return limit;
    }

    /** Runs all steps. A second call waits for the first and then returns. */
    void run() {
        synchronized (this) {
            begun = true;
        }
        synchronized (steps) {
            while (!steps.isEmpty()) {
                run(steps.pop());
            }
        }
    }

    synchronized boolean hasBegun() {
        return begun;
    }

    /** Runs one step and logs its failure. Throws nothing, so that the next step runs in any case. */
    private static void run(Step step) {
        try {
            if (!runWithin(step)) {
                log.warn(
                        "stopping the {} takes longer than {} ms; continuing without waiting for it",
                        step.name(),
                        step.limit().toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            report(step, e.getCause());
        } catch (RuntimeException | Error e) {
            report(step, e);
        }
    }

    private static void report(Step step, @Nullable Throwable failure) {
        try {
            log.warn("stopping the {} failed", step.name(), failure);
        } catch (RuntimeException | Error e) {
            System.err.println("stopping the " + step.name() + " failed: " + failure);
        }
    }

    /**
     * Runs a step on its own daemon thread. Returns whether it ended in time; if not, it continues on that thread,
     * which does not keep the process alive.
     */
    private static boolean runWithin(Step step) throws InterruptedException, ExecutionException {
        FutureTask<Boolean> done = new FutureTask<>(step.action(), true);
        DaemonThreads.create("shutdown-" + step.name(), done).start();
        try {
            return done.get(step.limit().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Thrown when a node is stopped while it starts. */
    static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException() {
            super("the node is being stopped", null, false, false);
        }
    }
}
