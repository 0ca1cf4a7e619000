package io.unibus.store.thread;

import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after the other on a named daemon thread, at once or after a delay. Exceptions of a task go to the
 * thread's handler of uncaught exceptions, and the next task runs. Closed by whoever created it.
 */
public final class DaemonWorker extends ScheduledThreadPoolExecutor {
    private static final Logger log = LoggerFactory.getLogger(DaemonWorker.class);
    private static final long CLOSE_SECONDS = 3;

    private final String name;

    /** Creates a worker. Its thread starts with the first task. */
    public DaemonWorker(String name) {
        super(1, DaemonThreads.named(name), new DiscardPolicy());
        this.name = name;
        setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs a task after a delay. Does nothing when the worker has ended. */
    public void after(long millis, Runnable task) {
        var unused = schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        super.afterExecute(task, thrown);
        if (thrown == null && task instanceof Future<?> future && future.isDone()) {
            try {
                future.get();
            } catch (CancellationException e) {
                log.debug("a task of {} was cancelled", name);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException e) {
                Thread thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e.getCause());
            }
        }
    }

    /** Interrupts the running task and waits up to 3 s for its end. */
    public void end() {
        shutdownNow();
        try {
            if (!awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                log.debug("{} did not end in time", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
