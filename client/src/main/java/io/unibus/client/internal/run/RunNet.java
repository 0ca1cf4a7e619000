package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunDivergence.Sequel;
import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Notices when a replay leaves the path of its past, before any new work starts. Guarded by its {@link RunOrder}. */
final class RunNet {
    /** The time that an event gets beyond its age in the earlier run. */
    static final long MARGIN_MILLIS = 5_000;

    /** The time after which a timer around an operation that cannot start may have fired. */
    private static final long GATED_MILLIS = 1_000;

    /** The time for which new operations wait beside a step whose length no earlier run shows. */
    private static final long WORK_MILLIS = 3_600_000;

    private static final String PATH_CURE =
            "choose the path inside a step, mark an added step as independent, or keep a removed step as an empty one";

    private static final String LIMITER_CURE = "acquire a limiter inside the step, and use its own timeout";

    private final RunPast past;
    private final OpenOperations open;
    private final RunEvents events;
    private final RunPace pace;

    /** True if a manager has accepted a new path. */
    private final boolean mayDiverge;

    private Optional<RunDivergence> divergence = Optional.empty();

    /** True if a hold has ended although a timer might still have brought its event. */
    private boolean hasHurried;

    /** True if no binding step has begun again since an independent one began. */
    private boolean followsIndependent;

    /** True if a step at which the job was stuck has begun as an independent one in this run. */
    private boolean hasAccepted;

    /** True if another thread has got an outcome sooner than it first did, so that a timer around that may decide otherwise. */
    private boolean hasHurriedThread;

    /** The steps of other threads that have been open for longer than they first took, so that timers around them may have fired. */
    private final Set<RunOperation> delayed = new LinkedHashSet<>();

    /** The place of the furthest noted beginning that the handler's thread has repeated. */
    private int reached = -1;

    /** The place that it had reached at its last wait, which need not be noted itself. */
    private int waitedAt = -1;

    RunNet(RunPast past, OpenOperations open, RunEvents events, RunPace pace, boolean mayDiverge) {
        this.mayDiverge = mayDiverge;
        this.past = past;
        this.open = open;
        this.events = events;
        this.pace = pace;
    }

    Optional<RunDivergence> divergence() {
        return divergence;
    }

    void noteHurry() {
        hasHurried = true;
    }

    /**
     * Takes an operation before its beginning is noted.
     *
     * @param held the head, if the run holds that
     */
    void checkBeginning(RunOperation operation, Optional<RunOperation> held) {
        if (operation.isIndependent) {
            followsIndependent = true;
            hasAccepted |= past.stuckAt().contains(operation.id);
        } else if (past.isBinding(operation.id)) {
            followsIndependent = false;
        }
        hasHurriedThread |= operation.isLoose
                && (past.isStored(operation)
                        || past.is(operation.id, noted -> noted.closing.isPresent() && !noted.isClosedBy(Kind.FAIL)));
        if (!operation.isLoose) {
            checkOwnBeginning(operation);
        }
        boolean isNew = !past.hasBegun(operation.id);
        if (past.binds() && !pace.isReacting() && (isNew || !past.isPaced())) {
            open.all()
                    .filter(other -> other.isLoose && !other.equals(operation) && past.gates(other))
                    .filter(gated -> events.age() - gated.begunAt > GATED_MILLIS)
                    .findFirst()
                    .ifPresent(gated -> diverge("begun '" + operation.stored + "' while '" + gated.stored
                            + "' had to wait for the past: " + LIMITER_CURE));
        }
        if (isNew) {
            checkUnprompted("begun '" + operation.stored + "'", held);
        }
        if (isNew
                && operation.isLoose
                && operation.binds()
                && past.awaitsLoose()
                && events.followsOwnQuiet(operation)) {
            open.all().forEach(this::noteDelay);
            delayed.stream()
                    .filter(step -> past.is(step.id, past::hasLooseFollower))
                    .findFirst()
                    .ifPresent(step -> diverge("begun '" + operation.stored + "' after '" + step.stored
                            + "' took longer than at first: " + LIMITER_CURE));
        }
    }

    /** Keeps the outcome of an earlier use from the handler's thread. A skipped step may have had that use on another thread. */
    private void checkOwnBeginning(RunOperation operation) {
        past.find(operation.id).ifPresent(noted -> reached = Math.max(reached, noted.from));
        if (operation.kind.isWait() && operation.kind != RunOperation.Kind.PAUSE) {
            waitedAt = reached;
        }
        past.stepDuring(operation.id)
                .filter(during -> isLaterUse(operation, during))
                .ifPresent(during -> diverge("begun '" + operation.name
                        + "' on the handler's thread, but another thread has used that name during '" + during.name()
                        + "': give each use its own name"));
    }

    /** Returns false if the handler's thread may only have taken over the work of another, as in a parallel stream. */
    private boolean isLaterUse(RunOperation operation, PastOperation during) {
        String following = past.nextId(StepNames.stored(operation.name, open.countOf(operation.name) + 2));
        return waitedAt >= during.from || past.is(following, noted -> !noted.beginning.isLoose());
    }

    /** Takes an operation that is open, or has just closed. */
    void noteDelay(RunOperation operation) {
        if (operation.isLoose
                && operation.kind == RunOperation.Kind.STEP
                && (past.isStored(operation) || past.failureOf(operation.id).isPresent())
                && past.closingOf(operation.id).isPresent()
                && events.age() - operation.begunAt > past.durationOf(operation.id) + GATED_MILLIS) {
            delayed.add(operation);
        }
    }

    /** Takes an interrupt. That of a loose operation may be no timer's, as with {@code invokeAny}, so it alone makes no job stuck. */
    void checkCancel(RunOperation operation, Optional<RunOperation> held) {
        if (operation.isLoose && past.isPaced()) {
            noteDelay(operation);
            return;
        }
        if (past.isClosedBy(operation.id, Kind.END)
                || past.failureOf(operation.id).isPresent()) {
            diverge("cancelled '" + operation.stored
                    + "', whose outcome an earlier run got: use the timeout of the step or wait itself");
        } else if (past.gates(operation) && !pace.isReacting()) { // its time has passed while it could not start
            divergeAt(operation);
        } else if (past.closingOf(operation.id).isEmpty()) {
            checkUnprompted("cancelled '" + operation.stored + "'", held);
        }
    }

    /** Takes what the past lacks. It may stem from a timer that only a hold has let fire, unless that hold waits for a timer. */
    void checkUnprompted(String deed, Optional<RunOperation> held) {
        if (held.filter(head -> !past.isClosedBy(head.id, Kind.CANCEL)).isPresent()
                && !pace.isReacting()
                && !past.isPaced()) {
            diverge(deed + " during a hold");
        }
    }

    void checkReturn() {
        if (past.firstBinding().isPresent() || (past.binds() && hasHurriedThread && !past.isPaced())) {
            Optional<RunOperation> gated = open.all()
                    .filter(operation -> !operation.kind.isWait() && past.gates(operation))
                    .findFirst();
            if (gated.isPresent()) {
                divergeAt(gated.get());
            } else if (!isExact()) {
                divergeFromBinding("ended", "");
            }
        }
    }

    /** Takes a replayed error that ends the handler. An earlier run has caught it, if steps that followed it still bind. */
    void checkRethrow(RunOperation step) {
        if (past.firstBinding().isPresent()) {
            divergeFromBinding("failed with the error of '" + step.stored + "'", "");
        }
    }

    /** Gives up the steps that an exact replay has left out before its only open operation. */
    void passOver() {
        if (isExact() && !pace.canGoOn()) {
            open.lone()
                    .filter(this::standsInItsPlace)
                    .flatMap(lone -> past.find(lone.id))
                    .ifPresent(noted -> leaveOut(past.leftOutBefore(noted)));
        }
    }

    /** Returns false if an operation may have been noted after steps that follow it in the handler. */
    private boolean standsInItsPlace(RunOperation operation) {
        return !operation.isLoose
                && !operation.isIndependent
                && !past.wasNotedAnew(operation.id)
                && (operation.kind.isWait() || past.is(operation.id, noted -> noted.role != Role.FREE));
    }

    private void leaveOut(List<String> ids) {
        for (String id : ids) {
            if (past.isPaced() && past.keepsErrorsFinal(id)) { // or each later replay would have to be paced too
                events.free(id);
            }
            past.close(id);
        }
    }

    /** Returns whether an operation works, other than a step that is still on the way to a binding operation inside it. */
    boolean hasNewWork() {
        return open.working().anyMatch(operation -> !past.bindsInside(operation.id));
    }

    /** Returns whether working steps get more time to bring a binding one. They may wait for a lock around a new operation. */
    boolean mayWorkLeadOn() {
        if (!open.hasWork()) {
            return false;
        }
        long quiet = open.working().anyMatch(operation -> !past.hasBegun(operation.id))
                ? WORK_MILLIS
                : 2
                                * past.firstBinding()
                                        .or(past::firstLate)
                                        .orElseThrow()
                                        .beginning
                                        .age()
                        + MARGIN_MILLIS;
        // An alarm keeps its run in memory, so each is short.
        return !pace.hasReached(Math.min(events.ageOfLastEvent() + quiet, events.age() + MARGIN_MILLIS));
    }

    /** Takes a run in which nothing but a gated operation could go on, and returns whether that still waits for the past. */
    boolean awaitsBinding(RunOperation gated) {
        if (!pace.isQuietFor(patience())) {
            return true;
        }
        boolean lacksOnlyLate = past.firstBinding().isEmpty();
        boolean isAccepted = followsIndependent && isAccepted();
        if (lacksOnlyLate && (!hasHurriedThread || isAccepted || (past.isPaced() && !past.lacksLateForSure()))) {
            events.excuseLate();
        } else if (isAccepted && isExact()) {
            leaveOut(past.bindingIds());
        } else {
            divergeAt(gated);
        }
        return false;
    }

    /** Returns the quiet after which the first binding step will not come. A handler that waits for its turn cannot bring it. */
    private long patience() {
        Optional<PastOperation> missing = past.firstBinding();
        if (missing.isEmpty()) {
            return MARGIN_MILLIS
                    + (past.isPaced() ? past.firstLate().orElseThrow().beginning.age() : 0);
        }
        if (pace.canGoOn()) {
            return missing.get().beginning.age() + MARGIN_MILLIS;
        }
        return pace.usesThreads() ? MARGIN_MILLIS : RunPace.REACTION_MILLIS;
    }

    /** Returns whether a deployment has marked a step as independent at which the job was stuck. */
    private boolean isAccepted() {
        return hasAccepted || past.stuckAt().stream().anyMatch(id -> past.is(id, step -> step.role == Role.FREE));
    }

    /** Returns whether a binding step is missing, and the speed of this replay cannot explain that. */
    private boolean isExact() {
        return past.firstBinding()
                .filter(missing ->
                        (past.isPaced() && !hasHurried) || (!past.hasReleased() && missing.beginning.isPrompt()))
                .isPresent();
    }

    private void divergeAt(RunOperation gated) {
        divergeFromBinding("begun '" + gated.stored + "'", gated.kind == RunOperation.Kind.STEP ? gated.id : "");
    }

    /** Frees the missing steps if a manager has accepted a new path, and returns whether it has. */
    boolean takesNewPath() {
        if (!mayDiverge || !past.isPaced()) {
            return false;
        }
        events.acceptNewPath();
        events.excuseLate();
        events.saveSoon();
        return true;
    }

    private void divergeFromBinding(String deed, String gated) {
        if (takesNewPath()) {
            return;
        }
        String missing = past.firstBinding().or(past::firstLate).orElseThrow().name();
        end(
                "a replay has " + deed + " without '" + missing + "', which an earlier run began: " + PATH_CURE,
                past.isPaced() || isExact() ? Sequel.STICK : Sequel.PACE,
                gated);
    }

    /** Ends a replay for a deed that its speed may explain. */
    void diverge(String deed) {
        end("a replay has " + deed, past.isPaced() ? Sequel.STICK : Sequel.PACE, "");
    }

    /** Ends a replay that cannot repeat a stored error. */
    void stick(String reason) {
        end(reason, Sequel.STICK_UNPACED, "");
    }

    private void end(String reason, Sequel sequel, String gated) {
        if (divergence.isEmpty()) {
            divergence = Optional.of(new RunDivergence(reason, sequel, gated));
            events.discard();
        }
    }
}
