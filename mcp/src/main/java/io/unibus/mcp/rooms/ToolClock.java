package io.unibus.mcp.rooms;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The time of one call of a tool: how long it has run, and when it is overdue. Thread-safe. */
final class ToolClock {
    private static final Duration DEFAULT_LIMIT = Duration.ofSeconds(30);

    /** With the longest wait, this stays below the 60 s after which the official clients give up. */
    private static final Duration TIME_AFTER_WAIT = Duration.ofSeconds(8);

    private final LongSupplier nanoTime;
    private final long start;
    private volatile Duration wait = Duration.ZERO;

    ToolClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
    }

    /** Sets the time that the tool was asked to wait, from the beginning of the call. */
    void allowWait(Duration time) {
        wait = time;
    }

    Duration elapsed() {
        return Duration.ofNanos(nanoTime.getAsLong() - start);
    }

    /** Returns what is left of the wait; never negative. */
    Duration waitLeft() {
        Duration left = wait.minus(elapsed());
        return left.isNegative() ? Duration.ZERO : left;
    }

    boolean isOverdue() {
        Duration elapsed = elapsed();
        return elapsed.compareTo(DEFAULT_LIMIT) > 0 && elapsed.compareTo(wait.plus(TIME_AFTER_WAIT)) > 0;
    }
}
