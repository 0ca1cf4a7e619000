package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.QuestionDecision;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.run.JobLabel;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores what a handler has seen in the notes of its steps: the events of its run, and the failures of joins on which it acts.
 * A retry by hand reopens every failed child in the ledger, while the steps
 * that followed from its failure stay. So the failures are stored as a note of the next step, and overrule the ledger. Thread-safe.
 */
final class JobDecisions {
    /** Begins the names of the empty steps before children. No use of a name is stored in this form. */
    private static final String OWN_STEP = "decisions ↻0";

    /** Begins the names of the empty steps for events. As deadlines, they make no outcome final. */
    private static final String EVENT_STEP = StoredQuestion.DEADLINE + "decisions ↻0";

    private static final int MAX_OWN_STEPS = 100;

    private final QueueLog log;
    private final AttemptWaits waits;
    private final IncomingJob steps;
    private final NoteCache notes;
    private final OnceWarnings warnings;
    private final JoinFailures stored = new JoinFailures();
    private final JoinFailures shown = new JoinFailures();
    private final RunNotes events;
    private volatile boolean isLoaded;

    /** True while no step follows the time-out of a wait for a signal. */
    private volatile boolean hasOpenTimeOut;

    JobDecisions(
            QueueLog log, AttemptWaits waits, IncomingJob steps, long token, NoteCache notes, OnceWarnings warnings) {
        this.events = new RunNotes(token);
        this.log = log;
        this.waits = waits;
        this.steps = steps;
        this.notes = notes;
        this.warnings = warnings;
    }

    /** Returns the final failures, at least those in which the ledger may differ. */
    JoinFailures finalFailures() {
        return waits.query(JobDecisions::mayBeRetried) ? allFinalFailures() : stored;
    }

    JoinFailures allFinalFailures() {
        load();
        return stored;
    }

    private static boolean mayBeRetried(LedgerJob job) {
        return job.maxAttempts() > job.terms().attempts();
    }

    private void load() {
        if (!isLoaded) {
            stored.addAll(read(waits.query(job -> job)));
            shown.addAll(stored);
            isLoaded = true;
        }
    }

    private JoinFailures read(LedgerJob parent) {
        JoinFailures failures = new JoinFailures();
        notesOf(parent).forEach(note -> failures.addAll(JoinFailures.of(note)));
        return failures;
    }

    List<RunEvent> pastEvents() {
        return events.pastIn(notesOf(waits.query(job -> job)));
    }

    /** Returns the number of runs since the last one that has stored events, including this one. */
    long runsWithoutEvents() {
        return events.runsAfter(notesOf(waits.query(job -> job)));
    }

    private List<RecordNote> notesOf(LedgerJob parent) {
        List<RecordRef> records = waits.query(
                job -> parent.steps().stream().map(LedgerJob.Step::value).toList());
        List<RecordNote> found = new ArrayList<>();
        for (Optional<NoteCache.Noted> step : notes.readAll(waits, records)) {
            step.filter(signed -> signed.job().equals(parent.id())
                            && signed.rights().mayServe(parent.terms().service()))
                    .orElseThrow(() -> waits.notShown("a step in the family"))
                    .note()
                    .ifPresent(found::add);
        }
        return found;
    }

    /** Takes the outcome of a join, which the handler is about to get. */
    void joined(List<JoinedChild> children, BitSet late) {
        for (int i = 0; i < children.size(); i++) {
            JoinedChild child = children.get(i);
            if (late.get(i) || child.result().isEmpty()) {
                load();
                shown.addChild(
                        child.name(),
                        late.get(i)
                                ? new JoinFailures.Failure(child.id(), 0, "")
                                : new JoinFailures.Failure(child.id(), child.attempt(), child.code()));
            }
        }
    }

    void joinTimedOut(BinaryId join, BitSet late) {
        shown.addTimeOut(join, late);
    }

    void signalTimedOut() {
        hasOpenTimeOut = true;
    }

    void note(RunEvent event) {
        if (!events.add(event)) {
            warnOfOrder();
        }
    }

    /** Has a step written together with new events, and the failures that it makes final. Returns whether it is known to be stored. */
    boolean write(QueueRecord.Step step, Predicate<Optional<RecordNote>> writer) {
        boolean isAction = WaitSteps.isAction(step);
        Optional<RecordNote> due = isAction && isLoaded ? shown.noteBeyond(stored) : Optional.empty();
        Optional<RecordNote> failures = due.filter(note -> fitsWith(step, note));
        if (!failures.equals(due)) {
            warnOfSpace();
        }
        boolean isStored = writeWithEvents(step, failures, writer);
        if (isStored && isAction) {
            failures.map(JoinFailures::of).ifPresent(stored::addAll);
            hasOpenTimeOut = false;
        }
        return isStored;
    }

    private boolean writeWithEvents(
            QueueRecord.Step step, Optional<RecordNote> failures, Predicate<Optional<RecordNote>> writer) {
        Map<Integer, byte[]> claimed = events.claim(step.name().startsWith(EVENT_STEP));
        boolean areStored = false;
        try {
            if (claimed.isEmpty()) {
                return writer.test(failures);
            }
            RecordNote note = events.noteOf(failures, claimed);
            if (!fitsWith(step, note)) {
                warnOfOrder();
                return writer.test(failures);
            }
            areStored = writer.test(Optional.of(note));
            return areStored;
        } finally {
            events.settle(claimed, areStored);
        }
    }

    private boolean fitsWith(QueueRecord.Step step, RecordNote note) {
        return note.size() <= StepSpace.FREE_NOTE_BYTES || fits(step.value().bytes().length + note.size());
    }

    /** Stores the events so far in empty steps. A skip may take any free step, since each attempt would fail alike without it. */
    void saveEvents() {
        int last = events.count();
        while (events.lacksUpTo(last)) {
            boolean isVital =
                    events.lacks(RunEvent.Kind.SKIP) && waits.query(LedgerJob::stepCount) < QueueLimits.MAX_STEPS;
            if (!(isVital || hasSpareStep(EVENT_STEP)) || !fits(events.sizeOfNextNote())) {
                warnOfOrder();
                return;
            }
            steps.storeStep(EVENT_STEP + (countOf(EVENT_STEP) + 1), QuestionDecision.TYPE, new byte[0]);
        }
    }

    /** Saves the events that a replay could not derive from the ledger. */
    void beforeParking() {
        if (events.lacks(RunEvent.Kind.CANCEL) || events.lacks(RunEvent.Kind.SKIP)) {
            saveEvents();
        }
    }

    private boolean hasSpareStep(String prefix) {
        return countOf(prefix) < MAX_OWN_STEPS && waits.query(LedgerJob::stepCount) < QueueLimits.MAX_STEPS / 2;
    }

    private long countOf(String prefix) {
        return waits.query(job -> job.stepNames(0)).stream()
                .filter(name -> name.startsWith(prefix))
                .count();
    }

    private void warnOfOrder() {
        warnings.warn(
                "job {0} has no space to note the order of its branches, so a replay may give a race another winner: use fewer steps, or {1}",
                JobLabel.of(steps), log.host().growthAdvice());
    }

    /** Stores an empty step if there is something to make final. A child cannot show that, since a retry may drop its entry. */
    void beforeChild() {
        Optional<RecordNote> note = shown.noteBeyond(stored);
        if (note.isEmpty() && !hasOpenTimeOut) {
            return;
        }
        if (hasSpareStep(OWN_STEP) && fits(note.map(RecordNote::size).orElse(0))) {
            steps.storeStep(OWN_STEP + (countOf(OWN_STEP) + 1), RecordNote.TYPE, new byte[0]);
        } else {
            warnOfSpace();
        }
    }

    private boolean fits(int bytes) {
        int charge = bytes + StepSpace.OVERHEAD;
        return charge <= QueueBatch.MAX_RECORD_BYTES
                && waits.query(job ->
                        log.live().state().space().staysWithin(QueueShares.FIRST_STEP, StepSpace.OVERHEAD, charge));
    }

    private void warnOfSpace() {
        warnings.warn(
                "job {0} has no space to note a failure that its handler has acted on, so a retry by hand may run that child or wait"
                        + " again: use fewer steps, or {1}",
                JobLabel.of(steps), log.host().growthAdvice());
    }

    /** Fails this job as before, if a retry has reopened it although its failure, or that of an ancestor, is final. */
    void requireNotDecided() {
        List<LedgerJob> line =
                waits.query(job -> mayBeRetried(job) ? log.live().state().lineOf(job) : List.of());
        for (int i = 1; i < line.size(); i++) {
            if (isFinal(line.get(i - 1), line.get(i))) {
                throw waits.query(JobDecisions::lastFailureOf)
                        .map(old -> JobFailureException.permanent(old.code(), old.text()))
                        .orElseGet(() -> JobFailureException.permanent(
                                CallException.FAILED, "its parent has gone on without it"));
            }
        }
        if (!line.isEmpty() && waits.query(LedgerJob::isCancelling)) { // the ancestor that knew may have left
            throw JobFailureException.permanent(CallException.CANCELLED, "its parent has ended");
        }
    }

    private boolean isFinal(LedgerJob child, LedgerJob parent) {
        String name = child.origin().orElseThrow().name();
        if (waits.query(job ->
                parent.flow().child(name).filter(entry -> entry.retries() > 0).isEmpty())) {
            return false;
        }
        return read(parent)
                .ofChild(name)
                .filter(failure -> !failure.code().isEmpty() || !hasFailedBy(child, parent))
                .isPresent();
    }

    /** Returns whether a parent has failed as its child has. It has then joined a late child again, and has not given it up. */
    private boolean hasFailedBy(LedgerJob child, LedgerJob parent) {
        return waits.query(job -> child.failures().stream()
                .anyMatch(cause -> parent.failures().stream()
                        .anyMatch(failure -> failure.code().equals(cause.code())
                                && failure.text()
                                        .contains(JoinedChild.describe(
                                                child.origin().orElseThrow().name())))));
    }

    private static Optional<LedgerJob.Failure> lastFailureOf(LedgerJob job) {
        return job.failures().stream().reduce((earlier, later) -> later);
    }
}
