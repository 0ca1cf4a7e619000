package io.unibus.client.internal.run;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Gives the threads of a handler time to react, since nothing tells whether they are about to. Guarded by its {@link RunOrder}. */
final class RunPace {
    /** The time that a thread gets to begin its next operation, or to win its race. */
    static final long REACTION_MILLIS = 250;

    private final RunThreads threads;
    private final RunEvents events;
    private final OpenOperations open;
    private final Runnable onAlarm;
    private final Thread handler = Thread.currentThread();
    private final Set<Thread> branches = new HashSet<>();
    private int unstartedBranches;
    private boolean usesThreads;

    /** The age at which the last alarm rings. */
    private long alarm;

    RunPace(RunThreads threads, RunEvents events, OpenOperations open, Runnable onAlarm) {
        this.threads = threads;
        this.events = events;
        this.open = open;
        this.onAlarm = onAlarm;
    }

    void begin(RunOperation operation) {
        usesThreads |= !operation.thread.equals(handler) && !branches.contains(operation.thread);
    }

    /** Returns whether operations have begun on other threads than those of the handler and its races. */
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
    boolean awaitsBranch() {
        return hasRunningBranch() && !isQuietFor(REACTION_MILLIS);
    }

    private boolean hasRunningBranch() {
        return unstartedBranches > 0
                || (!branches.isEmpty()
                        && !open.all()
                                .map(operation -> operation.thread)
                                .collect(Collectors.toSet())
                                .containsAll(branches));
    }

    /** Returns whether the handler or one of its races runs code that can begin an operation, and does not just wait for its turn. */
    boolean canGoOn() {
        return open.all().noneMatch(operation -> operation.thread.equals(handler))
                || open.working().anyMatch(operation -> !operation.isLoose)
                || hasRunningBranch();
    }

    /** Returns whether what the handler does now may be its reaction to the last event. */
    boolean isReacting() {
        return events.age() - events.ageOfLastEvent() < REACTION_MILLIS;
    }

    /** Returns the time that threads outside the run's knowledge get before it acts without them. */
    long turnOfThreads() {
        return usesThreads ? threads.turn().toMillis() : 0;
    }

    /** Returns whether nothing has happened for a time. If not, the alarm rings by then. */
    boolean isQuietFor(long millis) {
        return hasReached(events.ageOfLastEvent() + millis);
    }

    /** Returns whether the run has an age. If not, the alarm rings by then. */
    boolean hasReached(long age) {
        long now = events.age();
        if (age > now && (alarm <= now || age < alarm)) {
            alarm = age;
            threads.schedule(Duration.ofMillis(age - now), onAlarm);
        }
        return age <= now;
    }
}
