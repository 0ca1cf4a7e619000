package io.unibus.client.internal.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A client's runtime with the time of a {@link CheckedClock}, for the parts whose times are stored. Thread-safe. */
public record CheckedRuntime(ClientRuntime threads, CheckedClock clock) implements ClientRuntime {
    @Override
    public Instant instant() {
        return clock.instant();
    }

    @Override
    public long nanoTime() {
        return threads.nanoTime();
    }

    @Override
    public RetryCauses retries() {
        return threads.retries();
    }

    @Override
    public double jitter() {
        return threads.jitter();
    }

    @Override
    public Executor executor(Work work) {
        return threads.executor(work);
    }

    @Override
    public boolean hasWaitingCalls() {
        return threads.hasWaitingCalls();
    }

    @Override
    public boolean isSendingThread() {
        return threads.isSendingThread();
    }

    @Override
    public void runApart(Runnable task) {
        threads.runApart(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        threads.schedule(delay, task);
    }

    @Override
    public boolean await(BooleanSupplier condition, Duration limit) {
        return threads.await(condition, limit);
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
        return threads.await(event, limit);
    }

    @Override
    public void signal() {
        threads.signal();
    }

    @Override
    public void shutDown(Duration limit) {
        threads.shutDown(limit);
    }
}
