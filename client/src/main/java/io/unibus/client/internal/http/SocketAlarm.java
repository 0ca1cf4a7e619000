package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection at a deadline. A socket's own time-out would end neither a write nor a trickle. It uses the timer of the Java
 * platform. Thread-safe.
 */
final class SocketAlarm {
    private final Runnable close;

    @GuardedBy("this")
    private CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(false);

    @GuardedBy("this")
    private long timerAt;

    @GuardedBy("this")
    private long deadline;

    @GuardedBy("this")
    private boolean hasRung;

    @GuardedBy("this")
    private boolean isCancelled;

    SocketAlarm(Runnable close) {
        this.close = close;
    }

    /** Moves the deadline. Only an earlier one costs a new timer. */
    synchronized void ringIn(Duration time) {
        deadline = System.nanoTime() + time.toNanos();
        if (!isCancelled && (timer.isDone() || deadline - timerAt < 0)) {
            timer.complete(false);
            timer = new CompletableFuture<>();
            timerAt = deadline;
            var unused = timer.thenAccept(isDue -> {
                if (isDue && rings()) {
                    close.run();
                }
            });
            var unusedToo = timer.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized boolean rings() {
        long left = deadline - System.nanoTime();
        if (left > 0) {
            ringIn(Duration.ofNanos(left));
        } else {
            hasRung = true;
        }
        return hasRung;
    }

    synchronized boolean hasRung() {
        return hasRung;
    }

    synchronized void cancel() {
        isCancelled = true;
        timer.complete(false);
    }
}
