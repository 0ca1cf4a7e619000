package io.unibus.client.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.job.IncomingJob;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses what a run does next: it starts an operation, hands an outcome over, holds one, saves or rests. Guarded by its {@link RunOrder}. */
final class RunTurns {
    /** The time that working steps get when their run ends. */
    static final Duration FINISH_TIME = Duration.ofSeconds(60);

    private final IncomingJob job;
    private final RunPast past;
    private final OpenOperations open;
    private final RunEvents events;
    private final RunPace pace;
    private final RunNet net;
    private final RunReplay replay;
    private final RunErrors errors;
    private final RunRequests requests;

    /** The operation that waits for the past: the head, or a new one. */
    private Optional<RunOperation> held = Optional.empty();

    private boolean hasWarnedOfChangedWait;

    RunTurns(IncomingJob job, RunParts parts) {
        this.job = job;
        this.past = parts.past();
        this.open = parts.open();
        this.events = parts.events();
        this.pace = parts.pace();
        this.net = parts.net();
        this.replay = parts.replay();
        this.errors = parts.errors();
        this.requests = parts.requests();
    }

    boolean isHolding() {
        return held.isPresent();
    }

    Optional<RunOperation> heldHead() {
        return held.filter(operation -> past.hasBegun(operation.id));
    }

    /** Applies the rules until the run must wait. */
    void advance() {
        held = Optional.empty();
        boolean goesOn = true;
        while (goesOn && requests.letsRunGoOn()) {
            goesOn = applyRule();
        }
    }

    /** Applies the first rule that fits, and returns whether another may follow at once. */
    private boolean applyRule() {
        if (net.divergence().isPresent()) {
            if (!net.hasNewWork() || pace.isQuietFor(FINISH_TIME.toMillis())) {
                requests.leave(net.divergence().get());
            }
            return false;
        }
        if (events.mustSaveNow() || mustWithdraw()) {
            requests.save();
            return false;
        }
        replay.loosen();
        open.in(State.NEW).filter(past::repeats).forEach(operation -> operation.release(State.STARTED));
        if (pace.awaitsBranch()) {
            return false;
        }
        Optional<RunOperation> head = replay.head();
        return head.isPresent() ? follow(head.get()) : goBeyondPast();
    }

    /** Returns whether cancelled questions must be withdrawn now. Right after an interrupt, the handler may be about to fail, which withdraws nothing. */
    private boolean mustWithdraw() {
        return requests.hasWithdrawals()
                && (!events.follows(RunEvent.Kind.CANCEL) || open.all().anyMatch(step -> step.isSealed));
    }

    private boolean follow(RunOperation head) {
        RunReplay.Verdict verdict = replay.judge(head);
        if (verdict != RunReplay.Verdict.FREE) {
            held = Optional.of(head).filter(any -> verdict == RunReplay.Verdict.HELD);
            return held.isEmpty();
        }
        if (head.state == State.DONE) {
            return handOver(head);
        }
        if (head.state == State.PENDING) {
            return waitAgain(head);
        }
        if (past.failureOf(head.id).isPresent()) {
            head.release(State.STARTED);
            return false;
        }
        return head.kind == Kind.STEP && !past.isStored(head) && replay.givesUpPlace(head);
    }

    /** Reopens the races of a wait that is pending again, unless the job may have acted on its outcome. Its rivals then only poll. */
    private boolean waitAgain(RunOperation head) {
        if (head.kind.isWait() && !open.rivalsOf(head).isEmpty()) {
            List<String> forgotten = past.idsToForget(head.id);
            if (!forgotten.isEmpty()) {
                replay.skip(forgotten);
                return true;
            }
            start(operation -> operation.kind.isWait());
            Optional<RunOperation> ended = open.in(State.DONE)
                    .filter(operation -> operation.kind.isWait()
                            && past.closingOf(operation.id).isEmpty())
                    .findFirst();
            if (ended.isPresent() && !hasWarnedOfChangedWait) {
                hasWarnedOfChangedWait = true;
                StepLog.heldByChangedWait(job, ended.get().name, head.name);
            }
        }
        rest();
        return false;
    }

    /** Hands over stored steps in the ledger's order, and then waits by their times. Only then do new steps start. */
    private boolean goBeyondPast() {
        Optional<RunOperation> stored = open.all()
                .filter(past::isStored)
                .min(Comparator.comparingInt(operation -> past.indexOf(operation.stored)));
        if (stored.isPresent()) {
            return stored.get().state == State.DONE && handOver(stored.get());
        }
        if (!start(operation -> operation.kind != Kind.STEP && !past.gates(operation))
                || open.all().anyMatch(RunOperation::isPolling)) {
            return false;
        }
        Optional<RunOperation> first = open.in(State.DONE).min(Comparator.comparingLong(operation -> operation.time));
        if (first.isPresent()) {
            return handOver(first.get());
        }
        if (!start(operation -> operation.kind == Kind.STEP && !past.gates(operation))) {
            return false;
        }
        Optional<RunOperation> gated = open.all().filter(past::gates).findFirst();
        if (gated.isEmpty() || mayYetRepeatPast()) {
            rest();
            return false;
        }
        held = gated.filter(net::awaitsBinding);
        return held.isEmpty();
    }

    /** Returns whether the binding steps may follow an outcome that the handler has not got yet. */
    private boolean mayYetRepeatPast() {
        return open.all()
                        .anyMatch(operation ->
                                operation.isDeferred || (operation.isIndependent && operation.state == State.PENDING))
                || net.mayWorkLeadOn();
    }

    /** Starts new operations, and returns false if a decision must be saved first. */
    @CanIgnoreReturnValue
    private boolean start(Predicate<RunOperation> chosen) {
        List<RunOperation> ready = open.in(State.NEW)
                .filter(chosen)
                .filter(operation -> !past.is(operation.id, PastOperation::isUnfinished))
                .toList();
        if (events.hasDecided() && ready.stream().anyMatch(RunOperation::binds)) {
            // The handler may be about to end with its error, which a step of another thread would then make final.
            if (events.handlerErrorAge()
                    .map(age -> pace.hasReached(age + RunPace.REACTION_MILLIS))
                    .orElse(true)) {
                requests.save();
            }
            return false;
        }
        for (RunOperation operation : ready) {
            if (operation.kind != Kind.QUESTION
                    || open.in(State.STARTED).noneMatch(other -> other.kind == Kind.QUESTION)) {
                operation.release(State.STARTED);
            }
        }
        return true;
    }

    @CanIgnoreReturnValue
    boolean handOver(RunOperation operation) {
        net.noteDelay(operation);
        events.handOver(operation);
        errors.handOver(operation);
        open.remove(operation, !operation.hasFailed());
        operation.release(State.CLOSED);
        return true;
    }

    private void rest() {
        boolean isIdle = open.in(State.PENDING).findAny().isPresent()
                && !open.hasWork()
                && open.all().noneMatch(operation -> operation.isDeferred || operation.hasTimeOut)
                && pace.isQuietFor(pace.turnOfThreads());
        if (isIdle && events.hasUnsavedError()) {
            requests.save();
        } else {
            requests.rest(isIdle);
        }
    }

    /** Ends a hold, since the run is over. */
    void stopHolding() {
        held = Optional.empty();
    }
}
