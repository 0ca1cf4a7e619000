package io.unibus.client.internal.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool that starts a thread only when none is idle, up to its usual size. Beyond that, tasks wait. If they wait while no
 * task ends, the threads are blocked, and the pool doubles up to a second limit: so some slow handlers do not stop all
 * rooms. It shrinks when they have returned. Discards tasks after its shutdown. Thread-safe.
 */
public final class ElasticPool implements Executor {
    private static final int IDLE_SECONDS = 30;
    private static final int STALL_MILLIS = 250;

    private final int usual;
    private final int most;
    private final ScheduledThreadPoolExecutor timer;
    private final HandOffQueue waiting = new HandOffQueue();
    private final ThreadPoolExecutor threads;
    private final AtomicBoolean watched = new AtomicBoolean();

    ElasticPool(String name, int usual, int most, ScheduledThreadPoolExecutor timer) {
        this.usual = usual;
        this.most = most;
        this.timer = timer;
        this.threads = new ThreadPoolExecutor(
                1, usual, IDLE_SECONDS, TimeUnit.SECONDS, waiting, named(name), (task, pool) -> queue(task));
    }

    /** Returns a factory of daemon threads that are numbered under a name. */
    public static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    private void queue(Runnable task) {
        if (!threads.isShutdown()) {
            waiting.put(task);
            if (most > usual && watched.compareAndSet(false, true)) {
                watch();
            }
        }
    }

    private void watch() {
        long completed = threads.getCompletedTaskCount();
        var unused = timer.schedule(() -> resize(completed), STALL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void resize(long completedBefore) {
        if (!waiting.isEmpty() && threads.getCompletedTaskCount() == completedBefore) {
            int size = Math.min(most, threads.getMaximumPoolSize() * 2);
            threads.setMaximumPoolSize(size);
            threads.setCorePoolSize(size); // starts threads for the tasks that wait
            threads.setCorePoolSize(1);
        } else if (waiting.isEmpty() && threads.getActiveCount() < usual) {
            threads.setMaximumPoolSize(usual); // ends the idle threads beyond it
        }
        watched.set(false);
        if ((!waiting.isEmpty() || threads.getMaximumPoolSize() > usual) && watched.compareAndSet(false, true)) {
            watch();
        }
    }

    /** Takes no more tasks. Those that it has are either finished, or discarded and interrupted. */
    void shutDown(boolean interrupt) {
        if (interrupt) {
            threads.shutdownNow();
        } else {
            threads.shutdown();
        }
    }

    void awaitEnd(long nanos) throws InterruptedException {
        threads.awaitTermination(nanos, TimeUnit.NANOSECONDS);
    }
}
