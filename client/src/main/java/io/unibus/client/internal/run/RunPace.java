package io.unibus.client.internal.run;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Gives the threads of a handler time to react, since nothing tells whether they are about to. Guarded by its {@link RunOrder}. */
final class RunPace {
    /** The time that a branch of a race gets to begin its next operation, or to win. */
    private static final long BRANCH_MILLIS = 250;

    private final RunThreads threads;
    private final RunRecorder events;
    private final Runnable onAlarm;
    private final Thread handler = Thread.currentThread();
    private final Set<Thread> branches = new HashSet<>();
    private int unstartedBranches;
    private boolean usesThreads;

    /** The age at which the last alarm rings. */
    private long alarm;

    RunPace(RunThreads threads, RunRecorder events, Runnable onAlarm) {
        this.threads = threads;
        this.events = events;
        this.onAlarm = onAlarm;
    }

    void begin(RunOperation operation) {
        usesThreads |= !operation.thread.equals(handler) && !branches.contains(operation.thread);
    }

    /** Returns whether operations have begun on threads that the run has not started. */
    boolean usesThreads() {
        return usesThreads;
    }

    void expectBranches(int count) {
        unstartedBranches += count;
    }

    void enterBranch() {
        unstartedBranches--;
        branches.add(Thread.currentThread());
    }

    void leaveBranch() {
        branches.remove(Thread.currentThread());
    }

    /** Returns whether a branch of a race is outside all operations, and still has time. */
    boolean awaitsBranch(OpenOperations open) {
        boolean isRunning = unstartedBranches > 0
                || (!branches.isEmpty()
                        && !open.all()
                                .map(operation -> operation.thread)
                                .collect(Collectors.toSet())
                                .containsAll(branches));
        return isRunning && !isQuietFor(BRANCH_MILLIS);
    }

    boolean mayIdle() {
        return !usesThreads || isQuietFor(threads.turn().toMillis());
    }

    /** Returns whether nothing has happened for a time. If not, the alarm rings by then. */
    boolean isQuietFor(long millis) {
        long now = events.age();
        long end = events.ageOfLastEvent() + millis;
        if (end > now && (alarm <= now || end < alarm)) {
            alarm = end;
            threads.schedule(Duration.ofMillis(end - now), onAlarm);
        }
        return end <= now;
    }
}
