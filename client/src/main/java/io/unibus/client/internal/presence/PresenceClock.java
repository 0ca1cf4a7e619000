package io.unibus.client.internal.presence;

import io.unibus.client.internal.runtime.ClientRuntime;
import java.time.Duration;

/** The monotonic clock and the one timer of the presence and calls of a room. Times are nanoseconds since its creation. */
public final class PresenceClock {
    public static final long NEVER = Long.MAX_VALUE;

    private static final Duration LONGEST = Duration.ofDays(36_500);
    /** Times that are this close share a tick. */
    private static final long GRAIN = Duration.ofMillis(10).toNanos();
    /** A timer that an earlier one has replaced stays in memory for no longer than this. */
    private static final long HORIZON = Duration.ofSeconds(10).toNanos();

    private final ClientRuntime runtime;
    private final CallLock lock;
    private final long origin;
    private final Runnable tick;
    private final Runnable afterTick;
    private long tickAt = NEVER;
    private boolean isTicking;
    private boolean isStopped;

    /**
     * @param tick does what is due, with the lock, and calls {@link #wakeAt} for all that is not
     * @param afterTick runs after it, without the lock
     */
    public PresenceClock(ClientRuntime runtime, CallLock lock, Runnable tick, Runnable afterTick) {
        this.runtime = runtime;
        this.lock = lock;
        this.origin = runtime.nanoTime();
        this.tick = tick;
        this.afterTick = afterTick;
    }

    public ClientRuntime runtime() {
        return runtime;
    }

    public CallLock lock() {
        return lock;
    }

    public long now() {
        return runtime.nanoTime() - origin;
    }

    /** Returns the time at which a duration from now on ends. */
    public long after(Duration duration) {
        return now() + (duration.compareTo(LONGEST) > 0 ? LONGEST : duration).toNanos();
    }

    /** Makes sure of a tick at that time. */
    public void wakeAt(long time) {
        assert lock.isHeld();
        if (time < tickAt - GRAIN) {
            tickAt = time + GRAIN - time % GRAIN;
            if (!isTicking) {
                schedule();
            }
        }
    }

    /** Returns whether a time has come, and makes sure of a tick at it otherwise. */
    public boolean isDue(long time, long now) {
        if (time > now) {
            wakeAt(time);
        }
        return time <= now;
    }

    private void schedule() {
        long now = now();
        long at = Math.min(tickAt, now + HORIZON);
        tickAt = at;
        runtime.schedule(
                Duration.ofNanos(Math.max(0, at - now)),
                () -> runtime.executor(ClientRuntime.Work.CALLS).execute(() -> run(at)));
    }

    private void run(long at) {
        synchronized (lock) {
            if (at != tickAt || isStopped) {
                return;
            }
            tickAt = NEVER;
            isTicking = true;
            try {
                tick.run();
            } finally {
                isTicking = false;
                schedule();
            }
        }
        afterTick.run();
    }

    public void stop() {
        assert lock.isHeld();
        isStopped = true;
    }
}
