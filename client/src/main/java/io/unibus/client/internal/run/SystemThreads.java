package io.unibus.client.internal.run;

import io.unibus.client.ClientClosedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The threads of a run that has no client. Each ends with its task. */
final class SystemThreads implements RunThreads {
    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** {@inheritDoc} It is long, since such a run parks as soon as it is idle. */
    @Override
    public Duration turn() {
        return Duration.ofMillis(250);
    }

    @Override
    public void start(Runnable task) {
        Thread thread = new Thread(task, "unibus-run");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, this::start)
                .execute(task);
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
        try {
            event.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return event.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientClosedException("interrupted while waiting");
        }
    }
}
