package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks with the same key one after another, and others side by side. Thread-safe. Tasks must not throw. */
public final class KeyedExecutor {
    private final Executor threads;

    @GuardedBy("this")
    private final Map<Object, ArrayDeque<Runnable>> waiting = new HashMap<>();

    KeyedExecutor(Executor threads) {
        this.threads = threads;
    }

    Executor forKey(Object key) {
        return forKey(key, threads);
    }

    /** Returns the executor of a key whose tasks all run on other threads. */
    Executor forKey(Object key, Executor place) {
        return task -> add(key, task, place);
    }

    synchronized boolean isIdle(Object key) {
        return !waiting.containsKey(key);
    }

    private void add(Object key, Runnable task, Executor place) {
        synchronized (this) {
            ArrayDeque<Runnable> busy = waiting.putIfAbsent(key, new ArrayDeque<>());
            if (busy != null) {
                busy.add(task);
                return;
            }
        }
        place.execute(() -> {
            for (Runnable next = task; next != null; next = next(key)) {
                next.run();
            }
        });
    }

    private synchronized @Nullable Runnable next(Object key) {
        Runnable next = Objects.requireNonNull(waiting.get(key)).poll();
        if (next == null) {
            waiting.remove(key);
        }
        return next;
    }
}
