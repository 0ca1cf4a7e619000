package io.unibus.client.internal.queue.worker;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.JobUndo;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.internal.run.StepNames;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Notes which steps of one attempt have undos, and lets those finish before a cancel. It keeps a job that is undoing from going forward. Thread-safe. */
final class AttemptUndos {
    /** The longest that a branch stands still for a cancel. The step that delays the cancel may need a lock of that branch. */
    private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(60);

    private final QueueLog log;
    private final QueueAttempt attempt;
    private final AttemptWaits waits;
    private final JobDecisions decisions;

    /** The steps whose events say that they have an undo. */
    private final Set<String> noted = ConcurrentHashMap.newKeySet();

    private volatile boolean isLoaded;

    AttemptUndos(QueueLog log, QueueAttempt attempt, JobDecisions decisions) {
        this.log = log;
        this.attempt = attempt;
        this.waits = new AttemptWaits(log, attempt);
        this.decisions = decisions;
    }

    /** Returns the events of earlier runs without those of this class. */
    List<RunEvent> pastEvents() {
        List<RunEvent> events = decisions.pastEvents();
        events.stream()
                .filter(event -> event.kind() == RunEvent.Kind.UNDO)
                .forEach(event -> noted.add(RunEvent.nameIn(event.operation())));
        isLoaded = true;
        return events.stream()
                .filter(event -> event.kind() != RunEvent.Kind.UNDO)
                .toList();
    }

    private Set<String> noted() {
        if (!isLoaded) {
            var unused = pastEvents();
        }
        return noted;
    }

    List<String> due() {
        return StepNames.lackingUndo(waits.query(job -> job.stepNames(0)), noted());
    }

    /** Takes a step with an undo before its work. The record need not have counted by then, since that of the step follows it. */
    void owe(String step) {
        try {
            log.host().requireSecondRules("undos");
        } catch (ProblemException e) {
            throw JobFailureException.permanent(e.code(), e.detail() + " Then retry the job.");
        }
        if (waits.query(job -> job.step(step).isPresent())) {
            if (!noted().contains(step)) { // a deployment has added the undo
                note(step);
                decisions.saveEvents();
            }
            return;
        }
        if (!waits.query(job -> !job.isCancelling() && begin(step))) {
            standStill();
            boolean unused = waits.query(job -> begin(step));
        }
        writeDebt();
    }

    /** Lets a cancel wait for a step. The caller holds the ledger's monitor. */
    private boolean begin(String step) {
        attempt.undoableSteps.add(step);
        return true;
    }

    private void note(String step) {
        writeDebt();
        if (noted.add(step)) {
            decisions.note(RunEvent.of(RunEvent.Kind.UNDO, "1 " + step, 0));
        }
    }

    private void writeDebt() {
        if (waits.query(job -> job.undo().stage() == JobUndo.Stage.NONE)) {
            log.writer().write(new QueueRecord.OweUndo(attempt.job.id(), attempt.token));
        }
    }

    /** Takes the end of a try of such a step. It throws if a cancel has waited for that. */
    void settle(String step) {
        if (attempt.undoableSteps.remove(step)) {
            standStill();
        }
    }

    private void standStill() {
        if (waits.query(LedgerJob::isCancelling)) {
            log.live().wake();
            waits.pause(LONGEST_STANDSTILL);
        }
    }

    /** Takes a step that is about to be written. */
    void beforeWrite(String step, MessageType type) {
        if (attempt.undoableSteps.contains(step)) {
            note(step);
        } else if (attempt.isUndoing && QueueContent.isBookkeeping(type) && !step.contains(JobDecisions.OWN_STEP)) {
            throw endless();
        }
    }

    /** Takes a step that is stored. While a cancel waits for other steps, its branch goes no further. */
    void afterWrite(String step, MessageType type) {
        if (!attempt.undoableSteps.isEmpty()
                && !QueueContent.isBookkeeping(type)
                && !StepNames.isOfInnerCounts(step)
                && decisions.enclosed.lineOf(step).stream().noneMatch(attempt.undoableSteps::contains)
                && StepNames.failedStepOf(step).isEmpty()) {
            standStill();
        }
    }

    /** Keeps the replay of a job that is undoing from spawning a child that a retry has dropped. */
    void beforeSpawn(Collection<String> children) {
        if (attempt.isUndoing) {
            JoinFailures decided = decisions.finalFailures();
            if (waits.query(job -> children.stream()
                    .map(name -> JoinedChild.find(job, name, decided))
                    .anyMatch(Optional::isEmpty))) {
                throw endless();
            }
        }
    }

    private static RuntimeException endless() {
        return PendingWait.of("its undos", QueueRecord.Wait.ENDLESS, job -> PendingWait.NO_ARRIVAL, "");
    }

    /** Ends the attempt while children are open, since those undo first. Returns whether it has done so. */
    boolean awaitsChildren() {
        Set<String> open = waits.query(job -> job.flow().children().stream()
                .filter(LedgerChild::isOpen)
                .map(LedgerChild::name)
                .collect(Collectors.toSet()));
        if (open.isEmpty()) {
            return false;
        }
        PendingWait wait = new PendingWait(
                "its children", QueueRecord.Wait.ENDLESS, new OpenChildren(open), QueueRecord.Wait.CHILDREN, "");
        attempt.leave(
                "the job waits for the undos of its children",
                waits.query(job -> PendingWait.recordOf(job, List.of(wait), QueueRecord.Wait.ENDLESS)));
        return true;
    }
}
