package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The queue of an {@link ElasticPool}. A task goes to the thread that became idle last. If idle threads took turns, a trickle of
 * tasks would keep all threads of the largest burst alive. Thread-safe.
 */
@SuppressWarnings("serial")
final class HandOffQueue extends LinkedBlockingQueue<Runnable> {
    /** The next task of each idle thread, the latest thread first. */
    @GuardedBy("this")
    private final ArrayDeque<CompletableFuture<Runnable>> idle = new ArrayDeque<>();

    /** Takes a task only for an idle thread, so that the executor starts another thread before it queues. */
    @Override
    public boolean offer(Runnable task) {
        CompletableFuture<Runnable> next;
        synchronized (this) {
            next = idle.poll();
        }
        return next != null && next.complete(task);
    }

    /** Takes a task also if no thread is idle. */
    @Override
    public synchronized void put(Runnable task) {
        if (!offer(task)) {
            super.offer(task);
        }
    }

    @Override
    public Runnable take() throws InterruptedException {
        while (true) {
            Runnable task = poll(1, TimeUnit.DAYS);
            if (task != null) {
                return task;
            }
        }
    }

    @Override
    public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
        CompletableFuture<Runnable> next = new CompletableFuture<>();
        synchronized (this) {
            Runnable waiting = poll();
            if (waiting != null) {
                return waiting;
            }
            idle.push(next);
        }
        try {
            return next.get(timeout, unit);
        } catch (TimeoutException | ExecutionException e) {
            return withdraw(next) ? null : next.join();
        } catch (InterruptedException e) {
            if (withdraw(next)) {
                throw e;
            }
            Thread.currentThread().interrupt();
            return next.join();
        }
    }

    /** Returns false if a task is just being handed to this thread. */
    @SuppressWarnings("CollectionUndefinedEquality") // its identity is meant
    private synchronized boolean withdraw(CompletableFuture<Runnable> next) {
        return idle.removeLastOccurrence(next);
    }
}
