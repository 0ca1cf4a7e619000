package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.internal.run.RunPast.Missed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides which noted outcome a replay repeats next, how long it holds that, and which work a new attempt does again. Guarded by its {@link RunOrder}. */
final class RunReplay {
    /** The states of the head. */
    enum Verdict {
        FREE,
        HELD,
        /** The rules must be applied anew. */
        CHANGED
    }

    private final RunPast past;
    private final OpenOperations open;
    private final RunEvents events;
    private final RunPace pace;
    private final RunNet net;
    private final Comparator<RunOperation> byClosing;

    /** The steps that work again in this attempt. */
    private final List<RunOperation> reopened = new ArrayList<>();

    /** The places of the events for which a hold has waited in vain. */
    private final Set<Integer> overdue = new HashSet<>();

    private boolean hasCutProbeShort;

    RunReplay(RunPast past, OpenOperations open, RunEvents events, RunPace pace, RunNet net) {
        this.past = past;
        this.open = open;
        this.events = events;
        this.pace = pace;
        this.net = net;
        this.byClosing = Comparator.comparingInt(operation -> past.placeOfClosing(operation.id));
    }

    /** Has a probe withhold the error of a step that begins. */
    void begin(RunOperation operation) {
        operation.isDeferred =
                past.probes() && past.is(operation.id, PastOperation::hasError) && !past.isStored(operation);
    }

    /** Returns whether a step has got its value whose error or cancel an earlier attempt has noted. */
    boolean hasMended() {
        return reopened.stream().anyMatch(past::isStored);
    }

    /** Returns whether this run is a probe which has shown that no error or cancel can be taken back. */
    boolean hasProbedInVain() {
        return past.isMarked(Kind.PROBE) && reopened.isEmpty() && !hasCutProbeShort;
    }

    /** Gives up the steps that the handler has left out. Once nothing binds, a new attempt does the work on whose failure nothing rests. */
    void loosen() {
        net.passOver();
        if (past.followsFailedAttempt() && past.firstBinding().isEmpty()) {
            List<RunOperation> steps =
                    open.in(State.NEW).filter(this::mayReopen).toList();
            if (!steps.isEmpty()) {
                reopened.addAll(steps);
                skip(Stream.of(
                                past.unrepeated().stream(),
                                steps.stream().flatMap(step -> past.cancelledInside(step.id)),
                                steps.stream().map(step -> step.id))
                        .flatMap(ids -> ids)
                        .toList());
            } else if (past.awaitsEvents() && open.all().anyMatch(this::hasTimedOut)) {
                skip(past.unrepeated());
            }
        }
    }

    /**
     * Returns whether nothing rests on the error or cancel of an operation. The thread of a loose one can note its cancel after its
     * fallback has begun, so all that began during it counts as following.
     */
    private boolean mayReopen(RunOperation operation) {
        return operation.kind.isWork()
                && past.is(
                        operation.id,
                        noted -> noted.isGivenUp()
                                && !past.hasLooseFollower(noted)
                                && !(operation.isLoose && noted.isClosedBy(Kind.CANCEL) && past.hasActionAfter(noted)));
    }

    /** Returns whether an earlier run has gone on beside a step, and has never got its outcome. */
    private boolean hasTimedOut(RunOperation operation) {
        return operation.kind.isWork()
                && past.is(operation.id, noted -> noted.closing.isEmpty() && !past.hasLooseFollower(noted))
                && past.firstMissedBy(operation.id).isPresent();
    }

    void skip(List<String> ids) {
        ids.stream().distinct().forEach(events::skip);
    }

    /** Returns the operation behind which all others wait. In a probe, values overtake errors, which shows whether the past needs those. */
    Optional<RunOperation> head() {
        Optional<RunOperation> head = firstUndeferred();
        Optional<RunOperation> deferred =
                open.all().filter(operation -> operation.isDeferred).min(byClosing);
        if (deferred.isEmpty()
                || head.map(first -> overtakes(first, deferred.get())).orElseGet(this::canGoOnWithoutErrors)) {
            return head;
        }
        if (past.firstMissedBy(deferred.get().id).isPresent()) { // the branch that it waits for may yet overtake it
            return deferred;
        }
        deferred.get().isDeferred = false;
        return firstUndeferred();
    }

    private Optional<RunOperation> firstUndeferred() {
        return open.all()
                .filter(operation ->
                        !operation.isDeferred && past.closingOf(operation.id).isPresent())
                .min(byClosing)
                .or(() -> open.all()
                        .filter(operation -> !operation.isDeferred
                                && past.firstMissedBy(operation.id).isPresent())
                        .findFirst());
    }

    private boolean overtakes(RunOperation head, RunOperation deferred) {
        if (byClosing.compare(head, deferred) < 0) {
            return true;
        }
        hasCutProbeShort |=
                head.state == State.PENDING; // a changed question shows only later whether it needs the error
        return head.state != State.PENDING && !past.is(head.id, PastOperation::isGivenUp);
    }

    /** Returns whether a probe goes on withholding its errors. A working step may be waiting for one of them, so that has a bound. */
    private boolean canGoOnWithoutErrors() {
        boolean hasTime = !pace.isQuietFor(RunNet.MARGIN_MILLIS);
        if (open.all().anyMatch(this::isReady)) {
            return true;
        }
        if (open.hasWork()) {
            hasCutProbeShort |= !hasTime;
            return hasTime;
        }
        return (past.awaitsLoose() || pace.canGoOn()) && !pace.isQuietFor(RunPace.REACTION_MILLIS);
    }

    private boolean isReady(RunOperation operation) {
        return operation.state == State.DONE
                || (operation.state == State.NEW
                        && operation.kind == RunOperation.Kind.STEP
                        && !operation.isDeferred
                        && !past.gates(operation));
    }

    /** Judges whether the head must wait. If so, the alarm of the run rings when that may end. */
    Verdict judge(RunOperation head) {
        Optional<Missed> missed = past.firstMissedBy(head.id);
        if (missed.isEmpty()) {
            return !past.isPaced() || pace.hasReached(head.begunAt + past.durationOf(head.id))
                    ? Verdict.FREE
                    : Verdict.HELD;
        }
        boolean isOver = past.isClosedBy(head.id, Kind.CANCEL)
                ? endsWaitForCancel(head, missed.get())
                : endsHold(head, missed.get());
        return isOver ? Verdict.CHANGED : Verdict.HELD;
    }

    private boolean endsWaitForCancel(RunOperation head, Missed missed) {
        if (!hasWaitedFor(missed.event())
                || !hasWaitedFor(past.closingOf(head.id).orElseThrow())) {
            return false;
        }
        past.firstBinding()
                .filter(missing -> !net.takesNewPath())
                .ifPresentOrElse(
                        missing -> net.diverge("not cancelled '" + head.stored + "', as an earlier run did that began '"
                                + missing.name() + "': restore that time-out or race"),
                        () -> events.skip(head.id));
        return true;
    }

    private boolean endsHold(RunOperation head, Missed missed) {
        RunEvent event = missed.event();
        boolean canCome = event.isLoose() || pace.canGoOn();
        boolean isTimed = canCome
                && !overdue.contains(missed.place())
                && (event.kind() == Kind.CANCEL || (event.kind() == Kind.BEGIN && !event.isPrompt()));
        boolean hasJumpedLine = past.isPaced() && past.lacksLooseBefore(head.id); // its own pace lets timers fire
        if (isTimed && wereAllOpenAt(missed.place()) && !hasJumpedLine) {
            if (isHeldTooLong(head)) {
                net.diverge("held '" + head.stored + "' for longer than it first took");
                return true;
            }
            if (!hasWaitedFor(event)) {
                return false;
            }
            overdue.add(missed.place());
            if (missed.operation().isLate) { // a step on another thread may have had it inside
                events.excuseLate();
            }
        } else if (!pace.isQuietFor(canCome ? RunPace.REACTION_MILLIS : pace.turnOfThreads())) {
            return false;
        } else if (isTimed) {
            net.noteHurry();
        }
        past.release(head.id);
        return true;
    }

    /** Returns false if another operation has taken the turn of an event, as at a semaphore. */
    private boolean wereAllOpenAt(int place) {
        return open.all()
                .allMatch(operation -> past.is(operation.id, noted -> noted.from < place && place <= noted.to));
    }

    /** Returns whether a timer around a step may fire that first did not. The handler need not show that at once. */
    private boolean isHeldTooLong(RunOperation head) {
        return !past.isPaced()
                && head.kind == RunOperation.Kind.STEP
                && past.is(head.id, noted -> noted.role != Role.UNKNOWN)
                && pace.hasReached(head.begunAt + past.durationOf(head.id) + RunNet.MARGIN_MILLIS + 1);
    }

    /** Takes a step whose noted outcome is not stored, so that it works again. Returns whether it has lost its place in the order. */
    boolean givesUpPlace(RunOperation head) {
        boolean isOver = !open.inside(head).isEmpty()
                || past.closingOf(head.id).filter(this::hasWaitedFor).isPresent();
        if (isOver) {
            events.skip(head.id);
        }
        return isOver;
    }

    /** Returns whether the run has waited in vain for an event. No timer behind that can be longer than its run had lasted. */
    private boolean hasWaitedFor(RunEvent event) {
        return pace.isQuietFor(event.age() + RunNet.MARGIN_MILLIS);
    }
}
