package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The monotonic clock of leases, in nanoseconds that are not negative, with one alarm. Thread-safe. */
public final class LeaseClock {
    public static final long NEVER = Long.MAX_VALUE;

    /** The longest time for which the alarm is set, so that a change of the wall clock is noticed. */
    private static final long LONGEST_WAIT_MILLIS = 10_000;

    private final ClientRuntime runtime;
    private final Runnable alarm;
    private final long begunAt;

    /** The times of the scheduled alarms. */
    @GuardedBy("this")
    private final NavigableSet<Long> alarms = new TreeSet<>();

    /** @param alarm must not block, and must ask again for each time that it still waits for */
    public LeaseClock(ClientRuntime runtime, Runnable alarm) {
        this.runtime = runtime;
        this.alarm = alarm;
        this.begunAt = runtime.nanoTime();
    }

    public long now() {
        return at(runtime.nanoTime());
    }

    /** Converts a nano time of the runtime. */
    public long at(long nanoTime) {
        return nanoTime - begunAt;
    }

    /** Returns whether a time has come. If not, the alarm rings by then. */
    public boolean isDue(long time) {
        long wait = time == NEVER ? NEVER : time - now();
        if (wait > 0 && time != NEVER) {
            ringAt(time, wait);
        }
        return wait <= 0;
    }

    /** Acts like {@link #isDue} for a time of the wall clock, in milliseconds since 1970. */
    public boolean isPast(long millis) {
        long wait = Math.min(millis - runtime.millis(), LONGEST_WAIT_MILLIS);
        if (wait > 0 && millis != NEVER) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(wait);
            ringAt(now() + nanos, nanos);
        }
        return wait <= 0;
    }

    private synchronized void ringAt(long time, long wait) {
        if (alarms.floor(time) == null) {
            alarms.add(time);
            runtime.schedule(Duration.ofNanos(wait), () -> {
                synchronized (this) {
                    alarms.remove(time);
                }
                alarm.run();
            });
        }
    }
}
