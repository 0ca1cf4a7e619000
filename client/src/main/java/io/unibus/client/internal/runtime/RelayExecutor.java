package io.unibus.client.internal.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts each task at once although earlier ones block, but wakes one thread at a time: that one wakes the next before it begins
 * a task while others wait. So a burst of short tasks runs on a few threads, where a pool would wake one for each. Thread-safe.
 */
final class RelayExecutor implements Executor {
    private final Executor threads;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWaking = new AtomicBoolean();

    /** @param threads has a thread for each task */
    RelayExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        wakeOne();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    private void wakeOne() {
        if (!waiting.isEmpty() && !isWaking.get() && isWaking.compareAndSet(false, true)) {
            try {
                threads.execute(this::runAll);
            } catch (RuntimeException | Error e) {
                isWaking.set(false);
                throw e;
            }
        }
    }

    private void runAll() {
        isWaking.set(false);
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            wakeOne();
            task.run();
            Thread.interrupted(); // which does not concern the next task
        }
    }
}
