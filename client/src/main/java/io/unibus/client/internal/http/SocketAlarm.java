package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.runtime.ElasticPool;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection at a deadline. A socket's own time-out would end neither a write nor a trickle. Thread-safe.
 */
final class SocketAlarm {
    /** The timer of the Java platform would not do, since a program's callback can block it, even with a request. */
    private static final ScheduledThreadPoolExecutor TIMERS = timers();

    private final Runnable close;

    @GuardedBy("this")
    private @Nullable Future<?> timer;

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

    /** Returns an executor whose thread ends by itself after the last connection. */
    private static ScheduledThreadPoolExecutor timers() {
        ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1, ElasticPool.named("unibus-http-timer"));
        timers.setRemoveOnCancelPolicy(true);
        timers.setKeepAliveTime(10, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
        return timers;
    }

    /** Moves the deadline. Only an earlier one costs a new timer. */
    synchronized void ringIn(Duration time) {
        deadline = System.nanoTime() + time.toNanos();
        if (!isCancelled && (timer == null || deadline - timerAt < 0)) {
            stopTimer();
            timerAt = deadline;
            timer = TIMERS.schedule(this::closeIfDue, time.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void closeIfDue() {
        if (rings()) {
            close.run();
        }
    }

    private synchronized boolean rings() {
        stopTimer();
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
        stopTimer();
    }
}
