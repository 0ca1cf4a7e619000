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
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.protocol.frame.MessageType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stores what a handler has seen in the notes of its steps: the events of its run, and the failures of joins on which it acts.
 * A retry by hand reopens every failed child in the ledger, while the steps
 * that followed from its failure stay. So the failures are stored as a note of the next step, and overrule the ledger. Thread-safe.
 */
final class JobDecisions {
    /** Begins the names of the empty steps before children. No use of a name is stored in this form. */
    static final String OWN_STEP = "decisions ↻0";

    /** Begins the names of the empty steps for events. As deadlines, they make no outcome final. */
    private static final String EVENT_STEP = StoredQuestion.DEADLINE + "decisions ↻0";

    private static final int DIGEST_BYTES = 16;

    /** Leaves a note space for failures and events. */
    private static final int DIGESTS_OF_NOTE = 16_384;

    final JoinedNames joined = new JoinedNames();
    final EnclosedChildren enclosed = new EnclosedChildren();

    private final QueueLog log;
    private final QueueAttempt attempt;
    private final AttemptWaits waits;
    private final IncomingJob steps;
    private final NoteCache notes;
    private final JoinFailures stored = new JoinFailures();

    /** The failures that the handler has got. Those that are stored are dropped before each look. */
    private final JoinFailures shown = new JoinFailures();

    private final RunNotes events = new RunNotes();

    /** Makes steps reach the log in the order in which they claim events, so that none is stored without the earlier ones. */
    private final Object writeOrder = new Object();

    private volatile boolean isLoaded;

    /** True while no step follows the time-out of a wait for a signal. */
    private volatile boolean hasOpenTimeOut;

    JobDecisions(QueueLog log, QueueAttempt attempt, IncomingJob steps, NoteCache notes) {
        this.log = log;
        this.attempt = attempt;
        this.waits = new AttemptWaits(log, attempt);
        this.steps = steps;
        this.notes = notes;
    }

    /** Returns the final failures, at least those in which the ledger may differ. */
    JoinFailures finalFailures() {
        return waits.query(LedgerJob::mayBeRetried) ? allFinalFailures() : stored;
    }

    JoinFailures allFinalFailures() {
        load();
        return stored;
    }

    private void load() {
        if (!isLoaded) {
            stored.addAll(read(waits.query(job -> job)));
            isLoaded = true;
        }
    }

    private JoinFailures read(LedgerJob parent) {
        JoinFailures failures = new JoinFailures();
        notesOf(parent).forEach(note -> failures.addAll(JoinFailures.of(note)));
        return failures;
    }

    List<RunEvent> pastEvents() {
        List<StepNote> earlier =
                ownNotes().stream().filter(note -> note.run() != attempt.token).toList();
        earlier.forEach(joined::load);
        earlier.forEach(enclosed::load);
        return events.pastIn(earlier);
    }

    /** Returns the number of runs since the last one that has stored events, including this one. */
    long runsWithoutEvents() {
        return attempt.token
                - ownNotes().stream().mapToLong(StepNote::run).max().orElse(0);
    }

    private List<StepNote> ownNotes() {
        return notesOf(waits.query(job -> job)).stream().map(StepNote::of).toList();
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
        events.add(event);
        enclosed.note(event);
    }

    /**
     * Has a step written together with new events, and the failures that it makes final. Returns whether it is known to be stored.
     *
     * @param writer queues the step with its note, and does not block
     */
    boolean write(QueueRecord.Step step, Function<Optional<RecordNote>, CompletableFuture<Boolean>> writer) {
        boolean isAction = WaitSteps.isAction(step);
        Optional<RecordNote> failures = isAction ? failuresFor(step) : Optional.empty();
        boolean isStored = writeWithEvents(step, failures, writer);
        if (isStored && isAction) {
            failures.map(JoinFailures::of).ifPresent(stored::addAll);
            hasOpenTimeOut = false;
        }
        requireAllEvents();
        return isStored;
    }

    private boolean writeWithEvents(
            QueueRecord.Step step,
            Optional<RecordNote> failures,
            Function<Optional<RecordNote>, CompletableFuture<Boolean>> writer) {
        int free = QueueBatch.MAX_RECORD_BYTES
                - StepSpace.OVERHEAD
                - step.value().bytes().length
                - failures.map(RecordNote::size).orElse(0);
        boolean isSave = step.name().startsWith(EVENT_STEP);
        int places = Math.min(DIGESTS_OF_NOTE, Math.max(0, free) / DIGEST_BYTES);
        List<BinaryId> inner = isSave ? enclosed.surplus(places) : enclosed.inside(step.name(), places);
        List<BinaryId> names = joinedNamesFor(places - inner.size(), isSave);
        int space = Math.min(RunNotes.MAX_NOTE_BYTES, free - (names.size() + inner.size()) * DIGEST_BYTES);
        if (!isSave && events.unclaimedBytes() > Math.max(0, space)) {
            saveEvents();
        }
        Map<Integer, byte[]> claimed = Map.of();
        boolean isStored = false;
        try {
            CompletableFuture<Boolean> queued;
            synchronized (writeOrder) {
                claimed = isSave ? events.forSave() : events.claim(space);
                queued = writer.apply(
                        claimed.isEmpty() && names.isEmpty() && inner.isEmpty()
                                ? failures
                                : Optional.of(StepNote.encode(failures, attempt.token, claimed, names, inner)));
            }
            isStored = waits.await(queued);
            if (isStored) {
                joined.markStored(names);
                enclosed.markStored(inner);
            }
            return isStored;
        } finally {
            events.settle(claimed, isStored);
        }
    }

    /** Returns the digests of joined names for a note. Empty steps first take all digests for which the note of another step has no place. */
    private List<BinaryId> joinedNamesFor(int places, boolean isSave) {
        while (true) {
            List<BinaryId> names = joined.mayLackAny() ? waits.query(joined::lackingIn) : List.of();
            if (isSave || (names.size() <= places && enclosed.surplus(1).isEmpty())) {
                return names.subList(0, Math.min(places, names.size()));
            }
            storeEmptyStep(EVENT_STEP, QuestionDecision.TYPE);
        }
    }

    /** Returns the failures that go with an action. Empty steps first take those for which its note has no space. */
    private Optional<RecordNote> failuresFor(QueueRecord.Step step) {
        int size = step.value().bytes().length;
        boolean isEmptyStep = size == 0 && step.name().startsWith(OWN_STEP);
        while (true) {
            Optional<JoinFailures.Part> due = unsavedFailures().firstPart();
            if (isEmptyStep
                    || due.isEmpty()
                    || (due.get().isLast()
                            && size + due.get().note().size() + StepSpace.OVERHEAD <= QueueBatch.MAX_RECORD_BYTES)) {
                return due.map(JoinFailures.Part::note);
            }
            storeEmptyStep(OWN_STEP, RecordNote.TYPE);
        }
    }

    private JoinFailures unsavedFailures() {
        shown.dropStored(stored);
        return shown;
    }

    /** Stores the events so far in empty steps. */
    void saveEvents() {
        requireAllEvents();
        int last = events.count();
        while (events.lacksUpTo(last)) {
            storeEmptyStep(EVENT_STEP, QuestionDecision.TYPE);
        }
    }

    /** Stores a step only for its note. It waits for space like any other, and fails the job if it can never be stored. */
    private void storeEmptyStep(String prefix, MessageType type) {
        try {
            steps.storeStep(prefix + (countOf(prefix) + 1), type, new byte[0]);
        } catch (CallException e) {
            throw StepSpace.isRefusal(e) ? fail(e.code(), String.valueOf(e.getMessage())) : e;
        }
    }

    private void requireAllEvents() {
        if (events.hasLostEvent()) {
            throw fail(
                    "too-many-steps",
                    "the events of a job, which include the errors of its steps, have at most "
                            + (RunNotes.MAX_JOB_BYTES >> 20) + " MiB: go on in a new job");
        }
    }

    /** Fails the job whatever its handler catches, since a replay could not follow what that would do next. */
    private CallException fail(String code, String cause) {
        String text = "what the handler has decided cannot be stored, since " + cause;
        attempt.leave(text, new QueueRecord.Fail(attempt.job.id(), attempt.token, code, text, true, 0));
        return attempt.run.cancellation().orElseThrow();
    }

    /** Saves the events that a replay could not derive from the ledger. */
    void beforeParking() {
        if (Stream.of(RunEvent.Kind.values())
                .filter(kind -> kind == RunEvent.Kind.CANCEL || kind == RunEvent.Kind.SKIP || kind.isMark())
                .anyMatch(events::lacks)) {
            saveEvents();
        }
    }

    /** Returns whether some further steps can be stored with their events, and without a wait. */
    boolean hasSpaceFor(int count, int bytes) {
        long charge = bytes + events.unclaimedBytes() + (long) count * StepSpace.OVERHEAD;
        return !events.hasLostEvent()
                && waits.query(job -> job.stepCount() + count <= QueueLimits.MAX_STEPS
                        && log.live()
                                .state()
                                .space()
                                .staysWithin(QueueShares.FIRST_STEP, (long) count * StepSpace.OVERHEAD, charge));
    }

    private long countOf(String prefix) {
        return waits.query(job -> job.stepNames(0)).stream()
                .filter(name -> name.startsWith(prefix))
                .count();
    }

    /** Stores an empty step if there is something to make final. A child cannot show that, since a retry may drop its entry. */
    void beforeChild() {
        if (hasOpenTimeOut) {
            storeEmptyStep(OWN_STEP, RecordNote.TYPE);
        }
        while (!unsavedFailures().isEmpty()) {
            storeEmptyStep(OWN_STEP, RecordNote.TYPE);
        }
    }

    /** Fails this job as before, if a retry has reopened it although its failure, or that of an ancestor, is final. */
    void requireNotDecided() {
        List<LedgerJob> line =
                waits.query(job -> job.mayBeRetried() ? log.live().state().lineOf(job) : List.of());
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
        List<LedgerJob.Step> parentSteps = waits.query(job -> parent.steps());
        return notes.failuresUpTo(parentSteps, () -> read(parent))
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
