package io.unibus.client.internal.run;

import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.protocol.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Knows which errors of a run's steps are final, and prepares the next attempt. Guarded by its {@link RunOrder}. */
final class RunErrors {
    /**
     * The things to do after a handler has failed.
     *
     * @param restarts whether the next run costs no attempt, since this probe has got further than the last one
     */
    record Sequel(boolean mustSave, boolean restarts, Optional<RunAdvice> advice) {}

    /** An error that the handler has got from a step. */
    private static final class Thrown {
        final RunOperation step;
        final Throwable error;
        final boolean isReplayed;

        /** The number of the last operation that had begun by then. */
        final int begun;

        /** The ids of the binding operations that have begun since, and before the next error. */
        final List<String> followers = new ArrayList<>();

        Thrown(RunOperation step, boolean isReplayed, int begun) {
            this.step = step;
            this.error = step.failure.orElseThrow();
            this.isReplayed = isReplayed;
            this.begun = begun;
        }

        boolean isKeptRetry() {
            return step.option.keepsFailure() && StepFailures.delayIn(error).isPresent();
        }
    }

    private final RunPast past;
    private final OpenOperations open;
    private final RunEvents events;
    private final RunReplay replay;
    private final RunNet net;

    /** The errors by the stored names of their steps, until the same step is tried again. */
    private final Map<String, Thrown> thrown = new LinkedHashMap<>();

    private Optional<Thrown> latest = Optional.empty();

    /** The last outcome, if that is a new error of a step. */
    private Optional<Thrown> fresh = Optional.empty();

    /** The last failure, for as long as only beginnings have followed it. */
    private Optional<Throwable> lastFailure = Optional.empty();

    /** The first step whose error, cancel or time-out this run has repeated. */
    private Optional<String> repeated = Optional.empty();

    /** The first step whose replayed error lacks fields. */
    private Optional<RunOperation> incomplete = Optional.empty();

    private int begun;

    /** The highest number of a binding operation that has ended. */
    private int lastEnded;

    /** True if operations have been open side by side, or have begun on other threads. */
    private boolean hasHadRivals;

    RunErrors(RunPast past, OpenOperations open, RunEvents events, RunReplay replay, RunNet net) {
        this.past = past;
        this.open = open;
        this.events = events;
        this.replay = replay;
        this.net = net;
    }

    void begin(RunOperation operation) {
        begun = operation.number;
        hasHadRivals |= operation.isLoose || !open.rivalsOf(operation).isEmpty();
        thrown.remove(operation.stored);
        if (operation.binds() && !events.isStopped()) {
            latest.filter(Thrown::isKeptRetry).ifPresent(error -> error.followers.add(operation.id));
            if (!past.isOld(operation.id)) {
                operation.outer.forEach(step -> step.lastBegunInside = operation.number);
            }
        }
    }

    void cancel(RunOperation operation) {
        lastFailure = Optional.empty();
        if (operation.kind == RunOperation.Kind.STEP && past.isClosedBy(operation.id, Kind.CANCEL)) {
            repeated = repeated.or(() -> Optional.of(operation.stored));
        }
    }

    /** Takes a native time-out that has not cancelled its step, and the operation that has followed it. */
    void timeOut(RunOperation step, RunOperation next) {
        if (past.hasBegun(step.id) && past.hasBegun(next.id)) {
            repeated = repeated.or(() -> Optional.of(step.stored));
        }
    }

    void handOver(RunOperation operation) {
        if (events.isStopped()) {
            return;
        }
        fresh = Optional.empty();
        lastFailure = operation.failure;
        if (operation.kind == RunOperation.Kind.STEP && operation.failure.isPresent()) {
            add(new Thrown(operation, past.is(operation.id, PastOperation::hasError), begun));
        } else if (operation.binds() && !operation.hasFailed() && !past.isOld(operation.id)) {
            lastEnded = Math.max(lastEnded, operation.number);
        }
    }

    @SuppressWarnings("ReferenceEquality") // an error of a program may have any equals
    private void add(Thrown error) {
        if (error.isReplayed) {
            repeated = repeated.or(() -> Optional.of(error.step.stored));
        } else if (thrown.values().stream().noneMatch(inner -> inner.error == error.error && inner.isReplayed)) {
            fresh = Optional.of(error);
        }
        if (incomplete.isEmpty() && !error.step.missingFields.isEmpty()) {
            incomplete = Optional.of(error.step);
        }
        thrown.values().removeIf(other -> other.error == error.error && !other.step.outer.contains(error.step));
        thrown.put(error.step.stored, error);
        latest = Optional.of(error);
    }

    /** Returns whether an error stems from the last failure of an operation, which only beginnings have followed. */
    boolean isFailingWith(Throwable error) {
        return lastFailure.filter(causesOf(error)::contains).isPresent()
                || (lastFailure.isPresent() && !behind(error).isEmpty());
    }

    /** Returns whether another try of a step could repeat the work of an inner step beside its fallback. */
    boolean hasFinalErrorInside(RunOperation step) {
        return thrown.values().stream()
                .anyMatch(error -> error.step.outer.contains(step) && error.begun < step.lastBegunInside);
    }

    /** Takes the error that ends the handler. Beside rivals, only a probe shows that it has not just ended sooner than before. */
    void checkEnd(Throwable error) {
        if (incomplete.isPresent() && causesOf(error).stream().anyMatch(NullPointerException.class::isInstance)) {
            net.stick("the stored error of '" + incomplete.get().stored + "' lacks "
                    + String.join(", ", incomplete.get().missingFields)
                    + ", and the handler has failed with a NullPointerException: read that inside the step,"
                    + " and until the open jobs have ended, keep the catch with a default value");
        } else if (past.isMarked(Kind.PROBE) || !hasHadRivals) {
            behind(error).stream()
                    .filter(cause -> cause.isReplayed && !cause.isKeptRetry())
                    .findFirst()
                    .ifPresent(cause -> net.checkRethrow(cause.step));
        }
    }

    /**
     * Notes what the next attempt needs after the handler has failed.
     *
     * @param isFatal whether the run itself has raised the error
     */
    Sequel prepareRetry(Throwable error, boolean isFatal) {
        List<Thrown> behind = behind(error);
        boolean hasMended = events.hasFreed() || replay.hasMended();
        Optional<RunAdvice> advice = isFatal ? Optional.empty() : adviceOn(behind);
        List<Thrown> kept = keptRetries(error, behind);
        for (Thrown retry : kept) {
            events.takeBack(retry.step);
            retry.followers.forEach(events::free);
        }
        boolean isFresh =
                events.hasUnsavedError() && fresh.filter(behind::contains).isPresent();
        boolean isSettled = isFresh
                || isFatal
                || !kept.isEmpty()
                || advice.filter(RunAdvice::isFinal).isPresent()
                || StepFailures.isPermanent(error)
                || error instanceof MalformedException;
        List<String> throwers = behind.stream()
                .filter(each -> !each.isReplayed)
                .map(each -> each.step.id)
                .toList();
        return new Sequel(
                events.markAttempt(isFresh || isFatal ? Kind.RETRY : Kind.PROBE, throwers),
                hasMended && repeated.isPresent() && !isSettled,
                advice);
    }

    private Optional<RunAdvice> adviceOn(List<Thrown> behind) {
        boolean hasProbed = replay.hasProbedInVain() && !events.hasFreed();
        return behind.stream()
                .filter(error -> !error.isKeptRetry())
                .filter(error -> (error.begun < lastEnded && !hasHadRivals) || (error.isReplayed && hasProbed))
                .findFirst()
                .map(error -> new RunAdvice(
                        "The error of the step '" + error.step.stored
                                + "' is final, since other steps have run after it."
                                + " If they do not depend on it, mark them as independent, and retry the job."
                                + " If they do, as an undo does, submit a new job.",
                        /* isFinal= */ true))
                .or(() -> repeated.filter(step -> hasProbed && fresh.isEmpty())
                        .map(step -> new RunAdvice(
                                "The step '" + step + "' is not tried again after its error or time-out, since other"
                                        + " steps have run after it. If they do not depend on it, mark them as independent.",
                                /* isFinal= */ false)));
    }

    /** Returns the kept errors with a delay whose work the handler asks for. A new such error stands for the last one. */
    private List<Thrown> keptRetries(Throwable error, List<Thrown> behind) {
        List<Thrown> asked = behind.isEmpty() && StepFailures.delayIn(error).isPresent()
                ? thrown.values().stream().filter(Thrown::isKeptRetry).reduce((earlier, later) -> later).stream()
                        .toList()
                : behind;
        return asked.stream()
                .filter(retry -> retry.isKeptRetry() && !retry.followers.isEmpty())
                .toList();
    }

    /** Returns the errors of steps that the handler rethrows with this one. */
    private List<Thrown> behind(Throwable error) {
        Set<Throwable> causes = causesOf(error);
        return thrown.values().stream()
                .filter(other -> causes.contains(other.error))
                .toList();
    }

    private static Set<Throwable> causesOf(Throwable error) {
        Set<Throwable> causes = Collections.newSetFromMap(new IdentityHashMap<>());
        causes.addAll(HandlerErrors.causesOf(error));
        return causes;
    }
}
