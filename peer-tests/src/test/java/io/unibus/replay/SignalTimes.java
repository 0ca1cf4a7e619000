package io.unibus.replay;

/** The bounds of one deadline and of its signal, in milliseconds since 1970. Where they overlap, both outcomes are right. Not thread-safe. */
final class SignalTimes {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** Allows for the rounding of the clocks of two clients. */
    private static final long MARGIN = 20;

    private long earliestDeadline = UNKNOWN;
    private long latestDeadline = UNKNOWN;
    private long sentFrom = UNKNOWN;
    private boolean isInTime;
    private boolean precedesRetry;

    void dueAfter(long time) {
        earliestDeadline = Math.min(earliestDeadline, time - MARGIN);
    }

    void dueBefore(long time) {
        latestDeadline = Math.min(latestDeadline, time + MARGIN);
    }

    /** Returns a time at which the deadline has passed; 0 if the job has not waited for one. */
    long afterDeadline() {
        return latestDeadline == UNKNOWN ? 0 : latestDeadline + 1;
    }

    void sending(long now) {
        sentFrom = now;
    }

    /** Takes the time by which the signal was stored in a job that did not run. */
    void stored(long now) {
        isInTime = now < earliestDeadline;
    }

    void retry() {
        latestDeadline = UNKNOWN;
        precedesRetry = isSent();
    }

    boolean isSent() {
        return sentFrom != UNKNOWN;
    }

    boolean precedesRetry() {
        return precedesRetry;
    }

    boolean mayBeHeard() {
        return isSent() && sentFrom <= latestDeadline;
    }

    boolean mayTimeOut(long now) {
        return !isInTime && now >= earliestDeadline;
    }
}
