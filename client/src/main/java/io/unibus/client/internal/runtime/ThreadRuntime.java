package io.unibus.client.internal.runtime;

import io.unibus.client.ClientClosedException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a client on threads of its own, by the clocks of the system. Thread-safe. */
public final class ThreadRuntime implements ClientRuntime {
    private static final int HANDLER_THREADS = 12;
    private static final int MAX_BLOCKED_HANDLERS = 256;
    private static final int REQUEST_THREADS = 8;
    /** A last bound. The concurrency of the services is the one that counts. */
    private static final int CALL_THREADS = 4_096;

    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, ElasticPool.named("unibus-timer"), (task, ended) -> {});
    private final ListenerThread listener = new ListenerThread();
    private final RetryCauses retries = new RetryCauses();
    private final Map<Work, ElasticPool> pools = new EnumMap<>(Work.class);
    private final Optional<Executor> handlers;
    private final RelayExecutor calls;
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> nextSignal = new AtomicReference<>();
    private volatile @Nullable Thread sendingThread;

    /** @param handlers the program's executor for handlers; empty for threads of the client */
    public ThreadRuntime(Optional<Executor> handlers) {
        this.handlers = handlers;
        pools.put(Work.HANDLERS, new ElasticPool("unibus-room", HANDLER_THREADS, MAX_BLOCKED_HANDLERS, timer));
        pools.put(Work.REQUESTS, new ElasticPool("unibus-request", REQUEST_THREADS, REQUEST_THREADS, timer));
        pools.put(Work.CONNECTION, new ElasticPool("unibus-connection", 1, 1, timer));
        ElasticPool callThreads = new ElasticPool("unibus-call", CALL_THREADS, CALL_THREADS, timer);
        pools.put(Work.CALLS, callThreads);
        this.calls = new RelayExecutor(callThreads);
        pools.put(Work.SENDING, new ElasticPool("unibus-outbox", 1, 1, timer));
    }

    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RetryCauses retries() {
        return retries;
    }

    @Override
    public double jitter() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public Executor executor(Work work) {
        if (work == Work.CALLS) {
            return calls;
        }
        if (work == Work.SENDING) {
            return this::send;
        }
        return handlers.filter(given -> work == Work.HANDLERS).orElse(Objects.requireNonNull(pools.get(work)));
    }

    private void send(Runnable task) {
        Objects.requireNonNull(pools.get(Work.SENDING)).execute(() -> {
            sendingThread = Thread.currentThread();
            task.run();
        });
    }

    @Override
    public boolean isSendingThread() {
        return Thread.currentThread().equals(sendingThread);
    }

    @Override
    public boolean hasWaitingCalls() {
        return calls.hasWaiting();
    }

    @Override
    public boolean tell(Runnable event, Runnable fallback) {
        return listener.tell(event, fallback);
    }

    @Override
    public void awaitListener(Duration limit) {
        listener.await(limit);
    }

    @Override
    public boolean isListenerThread() {
        return listener.isCurrent();
    }

    /** {@inheritDoc} The threads of a connection do that too, but they end with it. */
    @Override
    public void keepProcessUntil(CompletableFuture<?> event) {
        Thread keeper = ElasticPool.named("unibus-client").newThread(event::join);
        keeper.setDaemon(false);
        keeper.start();
    }

    @Override
    public void runApart(Runnable task) {
        ElasticPool.named("unibus-client-end").newThread(task).start();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var unused = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean await(BooleanSupplier condition, Duration limit) {
        long deadline = nanoTime() + limit.toNanos();
        try {
            while (true) {
                CompletableFuture<Boolean> signal =
                        nextSignal.updateAndGet(shared -> shared == null ? new CompletableFuture<>() : shared);
                if (condition.getAsBoolean()) {
                    return true;
                }
                long left = deadline - nanoTime();
                if (left <= 0) {
                    return false;
                }
                Objects.requireNonNull(signal).get(left, TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException | ExecutionException e) {
            return condition.getAsBoolean();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientClosedException("interrupted while waiting");
        }
    }

    @Override
    public boolean await(CompletableFuture<?> event, Duration limit) {
        try {
            if (limit.equals(BoundedWaits.FOR_EVER)) {
                event.get(); // a virtual thread would wake another to set its timer
            } else {
                event.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (TimeoutException | ExecutionException | CancellationException e) {
            return event.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientClosedException("interrupted while waiting");
        }
    }

    @Override
    public void signal() {
        CompletableFuture<Boolean> awaited = nextSignal.get() == null ? null : nextSignal.getAndSet(null);
        if (awaited != null) {
            awaited.complete(true);
        }
    }

    /** Interrupts requests at once, and handlers after half of the limit. */
    @Override
    public void shutDown(Duration limit) {
        long end = nanoTime() + limit.toNanos();
        timer.shutdownNow();
        pools.forEach((work, pool) -> pool.shutDown(work == Work.REQUESTS || work == Work.CONNECTION));
        try {
            awaitPools(end - limit.toNanos() / 2);
            pools.values().forEach(pool -> pool.shutDown(true));
            awaitPools(end);
            listener.await(Duration.ofNanos(end - nanoTime()));
        } catch (InterruptedException e) {
            pools.values().forEach(pool -> pool.shutDown(true));
            Thread.currentThread().interrupt();
        } finally {
            listener.shutDown();
        }
    }

    private void awaitPools(long deadline) throws InterruptedException {
        for (ElasticPool pool : pools.values()) {
            pool.awaitEnd(deadline - nanoTime());
        }
    }
}
