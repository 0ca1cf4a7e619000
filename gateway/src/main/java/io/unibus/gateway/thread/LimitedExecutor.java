package io.unibus.gateway.thread;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks in their order on borrowed threads, and at most a number at once. Thread-safe. Tasks must not throw. */
public final class LimitedExecutor implements Executor {
    private final Executor threads;

    @GuardedBy("this")
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private int free;

    public LimitedExecutor(Executor threads, int most) {
        this.threads = threads;
        this.free = most;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (free == 0) {
                waiting.add(task);
                return;
            }
            free--;
        }
        threads.execute(() -> {
            for (Runnable next = task; next != null; next = next()) {
                next.run();
                Thread.interrupted();
            }
        });
    }

    private synchronized @Nullable Runnable next() {
        free += waiting.isEmpty() ? 1 : 0;
        return waiting.poll();
    }
}
