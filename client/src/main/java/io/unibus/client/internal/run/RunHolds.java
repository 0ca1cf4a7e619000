package io.unibus.client.internal.run;

import java.util.List;

/** Decides how long a replay holds its head for events that have not happened again, by rule 4a. Guarded by its {@link RunOrder}. */
final class RunHolds {
    /** The time that an event gets beyond its age in the earlier run. */
    static final long TIMEOUT_MILLIS = 5_000;

    /** The time-out among threads, to which a pool may deal the steps out differently in each run. */
    private static final long THREAD_TIMEOUT_MILLIS = 1_000;

    private static final long LEAST_HOLD_MILLIS = 100;

    /** The states of a hold. */
    enum Verdict {
        HOLD,
        /** It has reached its bound, so the head misses nothing any more. */
        RELEASED,
        /** The code must have changed. */
        TIMED_OUT
    }

    private final RunPast past;
    private final OpenOperations open;
    private final RunRecorder events;
    private final RunPace pace;

    RunHolds(RunPast past, OpenOperations open, RunRecorder events, RunPace pace) {
        this.past = past;
        this.open = open;
        this.events = events;
        this.pace = pace;
    }

    /** Judges the hold of a head that misses events. If it goes on, the alarm of the run rings when it may end. */
    Verdict judge(RunOperation head, List<RunEvent> missed) {
        RunEvent first = missed.get(0);
        long hold = past.holdOf(head, missed, open);
        boolean isDealtOut = pace.usesThreads() && !past.mayFollowTimer(first);
        boolean hasTimedOut = isDealtOut ? pace.isQuietFor(THREAD_TIMEOUT_MILLIS) : hasTimedOut(first);
        // The short time-out among threads can come before a bound, and is then no sign of changed code.
        if (hasReachedBound(head, hold) || (hasTimedOut && isDealtOut && hold != RunPast.ENDLESS)) {
            past.release(head.id);
            return Verdict.RELEASED;
        }
        return hasTimedOut ? Verdict.TIMED_OUT : Verdict.HOLD;
    }

    private boolean hasReachedBound(RunOperation head, long hold) {
        long rest = head.begunAt + hold - events.ageOfLastEvent();
        return hold == 0 || (hold != RunPast.ENDLESS && pace.isQuietFor(Math.max(LEAST_HOLD_MILLIS, rest)));
    }

    /** Returns whether the run has waited in vain for an event. If not, its alarm rings by then. */
    boolean hasTimedOut(RunEvent event) {
        return pace.isQuietFor(event.age() + TIMEOUT_MILLIS);
    }
}
