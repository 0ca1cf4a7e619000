package io.unibus.client.internal.queue.submit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.queue.admin.JobControls;
import io.unibus.client.internal.queue.flow.SignalCheck;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.EndedJobs;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.question.JobSnapshot;
import io.unibus.client.internal.queue.question.OpenQuestions;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.story.StepValues;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.value.SpaceReserve;
import io.unibus.client.internal.queue.view.QueueRefusals;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.LiveOutput;
import io.unibus.client.job.OpenQuestion;
import io.unibus.client.job.SignalOutcome;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A program's handle of a job in a queue. Thread-safe. */
public final class QueueHandle implements JobHandle {
    /** Makes the handles of one queue. */
    public interface Factory {
        JobHandle create(LedgerJob job, boolean isDuplicate);
    }

    private final QueueLog log;
    private final QueueResults results;
    private final QueueViews views;
    private final QueueIdling idling;
    private final Function<LedgerJob, LiveOutput> output;
    private final SpaceReserve reserve;
    private final BinaryId id;
    private final boolean isDuplicate;
    private final LiveLedger live;

    /** The job as it was last known. A ledger that begins anew has other objects, and none for a job that has ended. */
    @GuardedBy("live")
    private LedgerJob job;

    public QueueHandle(
            QueueLog log,
            QueueResults results,
            QueueViews views,
            QueueIdling idling,
            Function<LedgerJob, LiveOutput> output,
            SpaceReserve reserve,
            LedgerJob job,
            boolean isDuplicate) {
        this.log = log;
        this.live = log.live();
        this.results = results;
        this.views = views;
        this.id = job.id();
        this.job = job;
        this.isDuplicate = isDuplicate;
        this.idling = idling;
        this.output = output;
        this.reserve = reserve;
        idling.watch(job);
    }

    private LedgerJob latest() {
        synchronized (live) {
            job = live.isCurrent() ? log.ended().known(id).orElse(job) : job;
            return job;
        }
    }

    /** Returns the job for a read of its contents, which a deleted conversation refuses. */
    private LedgerJob shown() {
        LedgerJob known = latest();
        new DeletionMarks(log).requireShown(known);
        return known;
    }

    /** Returns whether the job has left the ledger in frames that this client has skipped. */
    private boolean isLost() {
        synchronized (live) {
            return latest().isOpen() && live.isCurrent() && live.state().job(id).isEmpty();
        }
    }

    /** Returns whether the job could change unseen, since the queue was not followed. A member may have retried a failed one. */
    private boolean endsPause() {
        synchronized (live) {
            return !EndedJobs.hasLeft(latest()) && idling.noteUse();
        }
    }

    private void searchIfLost() {
        if (endsPause()) {
            try {
                log.reader().awaitCurrent();
            } catch (UnreachableException e) {
                ClientLog.debug("job {0} is shown as it was last seen: {1}", id, e.getMessage());
            }
        }
        if (isLost()) {
            Optional<LedgerJob> found = log.ended().find(id);
            synchronized (live) {
                job = found.orElse(job);
            }
        }
    }

    @Override
    public String id() {
        return id.toString();
    }

    @Override
    public boolean isDuplicate() {
        return isDuplicate;
    }

    @Override
    public JobInfo info() {
        searchIfLost();
        synchronized (live) {
            return isLost() ? views.infoOf(job, JobInfo.State.EXPIRED, CallException.EXPIRED) : views.infoOf(job);
        }
    }

    @Override
    public JobDetails details() {
        searchIfLost();
        synchronized (live) {
            if (isLost()) {
                throw new CallException(CallException.EXPIRED, "the queue no longer has job " + id);
            }
            return views.detailsOf(job);
        }
    }

    @Override
    public Optional<JobRequest> request() {
        LedgerJob known = latest();
        if (known.source().record().position() == 0 || new DeletionMarks(log).cover(known)) {
            return Optional.empty();
        }
        return BoundedWaits.awaitRead(
                        log.host().runtime(),
                        log.records().read(known.source().record()),
                        "job " + id,
                        results::isReading)
                .or(() -> log.archive().recordOf(known, known.source().record()))
                .flatMap(signed -> QueueLog.submissionOf(known, signed))
                .map(record -> JobRequests.fromRecord(record, log.host().files()));
    }

    @Override
    public JobResult await(Duration limit) {
        return ResultWaiters.awaitResult(
                log.host().runtime(), result(), id(), this::infoOfAwaited, limit, results::isReading);
    }

    /** Returns the state of the job whose result counts for this one. */
    private JobInfo infoOfAwaited() {
        JobInfo own = info();
        synchronized (live) {
            return job.successor().isEmpty()
                    ? own
                    : log.ended()
                            .known(results.lastSuccessorOf(job))
                            .map(views::infoOf)
                            .orElse(own);
        }
    }

    @Override
    public CompletableFuture<JobResult> result() {
        endsPause();
        LedgerJob known = latest();
        return SlotWatch.noted(results, known.terms().service(), results.resultOf(known));
    }

    @Override
    public LiveOutput output() {
        endsPause();
        return output.apply(shown());
    }

    @Override
    public SignalOutcome signal(String name, MessageType type, byte[] bytes) {
        QueueRecord.Signal record =
                new QueueRecord.Signal(id, name, new QueueContent(type, QueueLimits.copyOfSmall("a signal", bytes)));
        log.host().requireFlows("signals");
        log.host().epochs().ownRights().requireCall(latest().terms().service());
        return new SignalCheck(log, record).around(() -> store(record));
    }

    private boolean store(QueueRecord.Signal record) {
        RecordVerdict verdict = reserve.write(record);
        // The ledger stores signals until a cancelled handler has stopped and its undos have run, but no wait can get
        // them.
        if (verdict.kind() == RecordVerdict.Kind.IGNORED || hasStopped()) {
            throw ended();
        }
        return switch (verdict.kind()) {
            case DENIED ->
                throw new ProblemException(
                        409,
                        "too-many-signals",
                        "A job takes 1,000 signals, and 250 from one member. Go on in a new job.");
            case FULL -> throw QueueRefusals.noSpaceFor(log, "the signal");
            case DUPLICATE -> {
                requireSameAsFirst(record);
                yield false;
            }
            default -> QueueRefusals.isApplied(log, verdict);
        };
    }

    private ProblemException ended() {
        return new ProblemException(
                409,
                "job-ended",
                "Job " + id + " has ended or is ending, and takes no signal. See how with `unibus job show`.");
    }

    /** Refuses a signal that the ledger has dropped for its name, unless the job has the same content from this member. */
    private void requireSameAsFirst(QueueRecord.Signal dropped) {
        JobSnapshot seen = JobSnapshot.find(log, id).orElseThrow(this::ended);
        boolean isSame = seen.signals().stream()
                .filter(signal -> signal.name().equals(dropped.name()))
                .filter(signal -> signal.sender().equals(log.writer().id().sender()))
                .flatMap(signal -> seen.read(signal).stream())
                .anyMatch(signed -> signed.record() instanceof QueueRecord.Signal first
                        && first.content().type().equals(dropped.content().type())
                        && Arrays.equals(
                                first.content().bytes(), dropped.content().bytes()));
        if (!isSame) {
            throw new ProblemException(
                    409,
                    "signal-repeated",
                    "Job " + id + " has your signal '" + dropped.name()
                            + "' with other content, and only the first one counts."
                            + " Send this under another name, for which the handler waits too.");
        }
    }

    private boolean hasStopped() {
        synchronized (live) {
            return latest().isStopping() || job.undo().hasBegun();
        }
    }

    @Override
    public Optional<OpenQuestion> question() {
        return questions().stream().findFirst();
    }

    @Override
    public List<OpenQuestion> questions() {
        idling.noteUse();
        return new OpenQuestions(log).of(id);
    }

    @Override
    public boolean answer(String text, Optional<String> comment, Optional<String> question) {
        idling.noteUse();
        return new OpenQuestions(log).answer(this, text, comment, question);
    }

    @Override
    public void askAgain(Optional<String> question) {
        idling.noteUse();
        new OpenQuestions(log).askAgain(this, question);
    }

    @Override
    public Optional<JobContent> stepValue(String name) {
        idling.noteUse();
        return StepValues.fetch(log, shown().id(), name);
    }

    @Override
    public boolean cancel() {
        requireServingOfParent();
        return QueueRefusals.write(log, new QueueRecord.Cancel(id));
    }

    @Override
    public boolean forceCancel() {
        requireAllowed(JobChange.FORCE_CANCEL);
        return QueueRefusals.write(log, new QueueRecord.ForceCancel(id));
    }

    @Override
    public boolean runNow() {
        return changeIfAffected(JobChange.RUN_NOW);
    }

    @Override
    public boolean acceptNewPath() {
        return changeIfAffected(JobChange.ACCEPT_NEW_PATH);
    }

    private boolean changeIfAffected(JobChange change) {
        requireAllowed(change);
        boolean isAffected = idling.atEnd(state -> state.job(id)
                .filter(open -> change.phases().contains(views.phaseOf(open)) && JobControls.affects(change, open))
                .isPresent());
        return isAffected && QueueRefusals.write(log, JobControls.recordOf(change, id));
    }

    private void requireAllowed(JobChange change) {
        JobControls controls = new JobControls(log);
        controls.requireSupported(change);
        if (JobControls.isOnlyForManagers(change)) {
            controls.requireManaging(latest().terms().service());
        }
    }

    /** Refuses a former worker, whom the ledger still takes for the submitter of the children that it has spawned. */
    private void requireServingOfParent() {
        OwnRights own = log.host().epochs().ownRights();
        synchronized (live) {
            if (latest().source().submitter().equals(own.self())
                    && !new JobControls(log).manages(job.terms().service())) {
                live.state()
                        .parentOf(job)
                        .filter(parent -> parent.origin().isPresent()
                                || !parent.source().submitter().equals(own.self()))
                        .ifPresent(parent -> own.requireServe(parent.terms().service()));
            }
        }
    }

    @Override
    public boolean retry() {
        boolean isRetried = QueueRefusals.write(log, new QueueRecord.Retry(id));
        if (!isRetried) {
            synchronized (live) {
                JobControls.requireRetriable(latest());
            }
        }
        idling.watch(latest());
        return isRetried;
    }

    @Override
    public boolean forget() {
        requireServingOfParent();
        return QueueRefusals.write(log, new QueueRecord.Forget(id));
    }

    @Override
    public String toString() {
        return "JobHandle[" + id + "]";
    }
}
