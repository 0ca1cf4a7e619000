package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An outlet whose output waits for the one thread that writes it. Thread-safe; the events of {@link #written} come with its lock. */
public abstract class QueuedOutlet<T> implements Outlet {
    private record Entry<T>(T output, int weight, CompletableFuture<Boolean> written) {}

    private final long congestedAbove;
    private final long resumesAt;

    @GuardedBy("this")
    private final ArrayDeque<Entry<T>> waiting = new ArrayDeque<>();

    @GuardedBy("this")
    private Optional<Entry<T>> taken = Optional.empty();

    @GuardedBy("this")
    private CompletableFuture<Boolean> lastWritten = CompletableFuture.completedFuture(true);

    @GuardedBy("this")
    private boolean owesResume;

    @GuardedBy("this")
    private boolean hasStopped;

    /** The weight of all that is not written. It changes only with the lock. */
    private volatile long unwritten;

    /** Takes the weight above which the session must wait, and the weight at which it is resumed. */
    protected QueuedOutlet(long congestedAbove, long resumesAt) {
        this.congestedAbove = congestedAbove;
        this.resumesAt = resumesAt;
    }

    public final synchronized void add(T output, int weight) {
        if (!hasStopped) {
            lastWritten = new CompletableFuture<>();
            waiting.add(new Entry<>(output, weight, lastWritten));
            unwritten = unwritten + weight;
            owesResume |= isCongested();
            notifyAll();
        }
    }

    /**
     * Counts the last output as written, and returns the next; empty if none comes in time.
     *
     * @param resume called without a lock when a congestion is over
     */
    public final Optional<T> next(Duration wait, Runnable resume) throws InterruptedException {
        if (settleTaken()) {
            resume.run();
        }
        long deadline = System.nanoTime() + wait.toNanos();
        synchronized (this) {
            for (long left = wait.toNanos(); waiting.isEmpty() && left > 0; left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            notifyAll();
            taken = Optional.ofNullable(waiting.poll());
            return taken.map(Entry::output);
        }
    }

    /** Frees the output that was taken, and returns whether that ends a congestion. */
    private synchronized boolean settleTaken() {
        unwritten = unwritten - taken.map(Entry::weight).orElse(0);
        taken.ifPresent(entry -> entry.written().complete(true));
        taken = Optional.empty();
        boolean isDue = owesResume && unwritten <= resumesAt;
        owesResume &= !isDue;
        return isDue;
    }

    /** Waits while more than this many outputs wait. */
    public final synchronized void awaitAtMost(int count) throws InterruptedException {
        while (waiting.size() > count) {
            wait();
        }
    }

    /** Drops what waits, and all that is added later. */
    public final synchronized void stop() {
        hasStopped = true;
        settleTaken();
        waiting.forEach(entry -> entry.written().complete(true));
        waiting.clear();
        unwritten = 0;
        notifyAll();
    }

    @Override
    public final synchronized CompletableFuture<Boolean> written() {
        return lastWritten;
    }

    @Override
    public final boolean isCongested() {
        return unwritten > congestedAbove;
    }
}
