package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.run.StepNames;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state that a queue would keep of the undos of a fake job. Thread-safe. */
final class FakeUndos {
    @GuardedBy("this")
    private final Set<String> owed = new HashSet<>();

    @GuardedBy("this")
    private final Set<String> working = new HashSet<>();

    @GuardedBy("this")
    private Optional<Runnable> waitingCancel = Optional.empty();

    /** The error with which the job ends after its undos. It is present once those have begun. */
    @GuardedBy("this")
    private Optional<Exception> cause = Optional.empty();

    synchronized void owe(String step) {
        owed.add(step);
        working.add(step);
    }

    void settle(String step) {
        endWork(step).ifPresent(Runnable::run);
    }

    private synchronized Optional<Runnable> endWork(String step) {
        working.remove(step);
        Optional<Runnable> cancel = waitingCancel.filter(any -> working.isEmpty());
        waitingCancel = waitingCancel.filter(any -> cancel.isEmpty());
        return cancel;
    }

    /** Keeps a cancel until no step with an undo works. Returns false if none does now. */
    synchronized boolean delays(Runnable cancel) {
        waitingCancel = Optional.of(cancel).filter(any -> !working.isEmpty());
        return waitingCancel.isPresent();
    }

    synchronized List<String> dueAmong(List<String> steps) {
        return StepNames.lackingUndo(steps, owed);
    }

    /** Lets the job undo if a stored step needs that, and returns whether it does. */
    synchronized boolean begin(Exception end, List<String> steps) {
        cause = Optional.of(end).filter(any -> !dueAmong(steps).isEmpty());
        return cause.isPresent();
    }

    synchronized Optional<Exception> cause() {
        return cause;
    }
}
