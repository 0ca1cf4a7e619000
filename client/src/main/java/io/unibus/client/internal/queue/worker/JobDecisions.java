package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Makes the failures of joins final once the handler acts on them. A retry by hand reopens every failed child in the ledger, while the steps
 * that followed from its failure stay. So the failures are stored as a note of the next step, and overrule the ledger. Thread-safe.
 */
final class JobDecisions {
    /** Begins the names of the empty steps before children. No use of a name is stored in this form. */
    private static final String OWN_STEP = "decisions ↻0";

    private static final int MAX_OWN_STEPS = 100;

    private final QueueLog log;
    private final AttemptWaits waits;
    private final IncomingJob steps;
    private final NoteCache notes;
    private final OnceWarnings warnings;
    private final JoinFailures stored = new JoinFailures();
    private final JoinFailures shown = new JoinFailures();
    private volatile boolean isLoaded;

    /** True while no step follows the time-out of a wait for a signal. */
    private volatile boolean hasOpenTimeOut;

    JobDecisions(QueueLog log, AttemptWaits waits, IncomingJob steps, NoteCache notes, OnceWarnings warnings) {
        this.log = log;
        this.waits = waits;
        this.steps = steps;
        this.notes = notes;
        this.warnings = warnings;
    }

    /** Returns the final failures, at least those in which the ledger may differ. */
    JoinFailures finalFailures() {
        return waits.look(JobDecisions::mayBeRetried) ? allFinalFailures() : stored;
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
            stored.addAll(read(waits.look(job -> job)));
            shown.addAll(stored);
            isLoaded = true;
        }
    }

    private JoinFailures read(LedgerJob parent) {
        List<RecordRef> records = waits.look(
                job -> parent.steps().stream().map(LedgerJob.Step::value).toList());
        JoinFailures failures = new JoinFailures();
        for (Optional<NoteCache.Noted> step : notes.readAll(waits, records)) {
            step.filter(signed -> signed.job().equals(parent.id())
                            && signed.rights().mayServe(parent.terms().service()))
                    .orElseThrow(() -> waits.notShown("a step in the family"))
                    .note()
                    .map(JoinFailures::of)
                    .ifPresent(failures::addAll);
        }
        return failures;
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

    /** Has a step written together with the failures that it makes final. Returns whether it is known to be stored. */
    boolean write(QueueRecord.Step step, Predicate<Optional<RecordNote>> writer) {
        if (!WaitSteps.isAction(step)) {
            return writer.test(Optional.empty());
        }
        Optional<RecordNote> note = isLoaded ? shown.noteBeyond(stored) : Optional.empty();
        if (note.isPresent()
                && note.get().size() > StepSpace.FREE_NOTE_BYTES
                && !fits(step.value().bytes().length + note.get().size())) {
            warnOfSpace();
            note = Optional.empty();
        }
        boolean isStored = writer.test(note);
        if (isStored) {
            note.map(JoinFailures::of).ifPresent(stored::addAll);
            hasOpenTimeOut = false;
        }
        return isStored;
    }

    /** Stores an empty step if there is something to make final. A child cannot show that, since a retry may drop its entry. */
    void beforeChild() {
        Optional<RecordNote> note = shown.noteBeyond(stored);
        if (note.isEmpty() && !hasOpenTimeOut) {
            return;
        }
        List<LedgerJob.Step> all = waits.look(LedgerJob::steps);
        long own = all.stream().filter(step -> step.name().startsWith(OWN_STEP)).count();
        if (own < MAX_OWN_STEPS
                && all.size() < QueueLimits.MAX_STEPS / 2
                && fits(note.map(RecordNote::size).orElse(0))) {
            var unused = steps.storeStep(OWN_STEP + (own + 1), RecordNote.TYPE, new byte[0]);
        } else {
            warnOfSpace();
        }
    }

    private boolean fits(int bytes) {
        int charge = bytes + StepSpace.OVERHEAD;
        return charge <= QueueBatch.MAX_RECORD_BYTES
                && waits.look(job ->
                        log.live().state().space().staysWithin(QueueShares.FIRST_STEP, StepSpace.OVERHEAD, charge));
    }

    private void warnOfSpace() {
        warnings.warn(
                "job {0} has no space to note a failure that its handler has acted on, so a retry by hand may run that child or wait"
                        + " again: use fewer steps, or a larger queue",
                steps.id());
    }

    /** Fails this job as before, if a retry has reopened it although its failure, or that of an ancestor, is final. */
    void requireNotDecided() {
        List<LedgerJob> line =
                waits.look(job -> mayBeRetried(job) ? log.live().state().lineOf(job) : List.of());
        for (int i = 1; i < line.size(); i++) {
            if (isFinal(line.get(i - 1), line.get(i))) {
                throw waits.look(JobDecisions::lastFailureOf)
                        .map(old -> JobFailureException.permanent(old.code(), old.text()))
                        .orElseGet(() -> JobFailureException.permanent(
                                CallException.FAILED, "its parent has gone on without it"));
            }
        }
        if (!line.isEmpty() && waits.look(LedgerJob::isCancelling)) { // the ancestor that knew may have left
            throw JobFailureException.permanent(CallException.CANCELLED, "its parent has ended");
        }
    }

    private boolean isFinal(LedgerJob child, LedgerJob parent) {
        String name = child.origin().orElseThrow().name();
        if (waits.look(job ->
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
        return waits.look(job -> child.failures().stream()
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
