package io.unibus.node.bus.access;

import java.time.Duration;

/**
 * Decides how long a reload must wait. New logins wait during a reload, and those under way fail, so each reload owes them a
 * pause at least as long as itself. A small debt is allowed, so that the few reloads for a new room follow each other at once.
 * Not thread-safe.
 */
final class ReloadPacer {
    private static final long SHORTEST_PAUSE = Duration.ofMillis(100).toNanos();
    private static final long LONGEST_PAUSE = Duration.ofSeconds(10).toNanos();
    private static final long ALLOWED_DEBT = Duration.ofMillis(400).toNanos();

    private long debt;
    private long idleSinceNanos;

    /** Returns the time until the next reload may begin. */
    Duration delay(long nowNanos) {
        return Duration.ofNanos(Math.max(0, debtAt(nowNanos) - ALLOWED_DEBT));
    }

    /** Records a reload. */
    void reloaded(long begunNanos, long endedNanos) {
        debt = debtAt(begunNanos) + Math.min(LONGEST_PAUSE, Math.max(SHORTEST_PAUSE, endedNanos - begunNanos));
        idleSinceNanos = endedNanos;
    }

    private long debtAt(long nanos) {
        return debt == 0 ? 0 : Math.max(0, debt - (nanos - idleSinceNanos));
    }
}
