package io.unibus.gateway.session;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** Counts what an {@link Outlet} has queued and written, for {@link Outlet#written}. Thread-safe; events come with its lock. */
public final class WriteProgress {
    private record Waiter(long count, CompletableFuture<Boolean> event) {}

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long queued;
    private long written;
    private boolean hasStopped;

    /** Counts one that is about to be queued. */
    public synchronized void queued() {
        queued++;
    }

    /** Counts the oldest one as written. */
    public synchronized void wrote() {
        written++;
        tell();
    }

    /** Notes that nothing more will be written. */
    public synchronized void stop() {
        hasStopped = true;
        tell();
    }

    /** Returns the event that all that is queued now has been written or dropped. */
    public synchronized CompletableFuture<Boolean> written() {
        Waiter waiter = new Waiter(queued, new CompletableFuture<>());
        waiters.add(waiter);
        tell();
        return waiter.event();
    }

    private void tell() {
        while (!waiters.isEmpty() && (hasStopped || waiters.element().count() <= written)) {
            waiters.remove().event().complete(true);
        }
    }
}
