package io.unibus.client.internal.queue.view;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.cron.CronText;
import io.unibus.client.internal.queue.flow.ChildSummary;
import io.unibus.client.internal.queue.flow.SignalLabel;
import io.unibus.client.internal.queue.ledger.JobRetries;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerService;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.ServicePause;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.client.internal.queue.search.QueueRetention;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobSchedule;
import io.unibus.client.job.QueueStats;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Copies the state of the ledger into the values of the API. Call it with the ledger's monitor. */
public final class QueueViews {
    private record Details(
            JobInfo info,
            JobPhase phase,
            int priority,
            Optional<String> group,
            Optional<String> schedule,
            Optional<Instant> due,
            Optional<Instant> ended,
            boolean isCancelling,
            Optional<String> progress,
            List<String> steps,
            List<JobDetails.AttemptError> errors,
            Optional<String> parent,
            List<JobDetails.ChildInfo> children,
            JobDetails.ChildCounts childCounts,
            List<JobDetails.SignalInfo> signals,
            Optional<JobDetails.WaitReason> waitsFor,
            Optional<String> awaitedSignal,
            Optional<String> stuck,
            Optional<String> tenant,
            Map<String, String> tags,
            Optional<Instant> tick,
            Optional<Endpoint> cancelledBy,
            Optional<MemberName> cancelledByName,
            Optional<String> replacedBy,
            Optional<JobDetails.UndoState> undo,
            Optional<Instant> retryUntil)
            implements JobDetails {}

    private record Schedule(
            String name,
            String cron,
            String zone,
            String service,
            Instant next,
            Map<String, String> tags,
            Endpoint submitter,
            Optional<MemberName> submitterName)
            implements JobSchedule {}

    private record Stats(
            List<QueueStats.ServiceStats> services,
            double fullness,
            QueueStats.Retention retention,
            Optional<String> upgradeAdvice)
            implements QueueStats {}

    private record Counts(
            String service,
            long waiting,
            long delayed,
            long running,
            long stuck,
            long failed,
            long doneTotal,
            long failedTotal,
            long cancelledTotal,
            Optional<Instant> oldestWaiting,
            Optional<QueueStats.PauseInfo> pause)
            implements QueueStats.ServiceStats {}

    private final QueueMembers members;
    private final LiveLedger live;
    private final InstantSource clock;
    private final QueueHost host;
    private final DeletionMarks marks;

    public QueueViews(QueueLog log) {
        this.members = log.members();
        this.live = log.live();
        this.clock = log.host().runtime();
        this.host = log.host();
        this.marks = new DeletionMarks(log);
    }

    /** Returns false for a job that has ended too long ago or in a deleted conversation, and only waits to be dropped. */
    public boolean isKept(LedgerJob job) {
        return job.isOpen() || (job.ended() + host.policy().maxAge().toMillis() > clock.millis() && !marks.cover(job));
    }

    public JobPhase phaseOf(LedgerJob job) {
        return switch (job.status()) {
            case WAITING -> job.due() > clock.millis() ? JobPhase.DELAYED : JobPhase.WAITING;
            case RUNNING -> JobPhase.RUNNING;
            case DONE -> JobPhase.DONE;
            case FAILED -> JobPhase.FAILED;
            case CANCELLED -> JobPhase.CANCELLED;
        };
    }

    public JobInfo infoOf(LedgerJob job) {
        JobInfo.State state = switch (job.status()) {
            case WAITING -> JobInfo.State.WAITING;
            case RUNNING -> JobInfo.State.RUNNING;
            case DONE -> JobInfo.State.DONE;
            case FAILED, CANCELLED -> JobInfo.State.FAILED;
        };
        return infoOf(job, state, job.code());
    }

    public JobInfo infoOf(LedgerJob job, JobInfo.State state, String code) {
        Endpoint submitter = job.source().submitter();
        Optional<Endpoint> worker = job.worker().map(WriterId::sender);
        return new JobInfo(
                job.id().toString(),
                job.terms().service(),
                ifAny(job.terms().key()),
                state,
                job.attempts(),
                job.maxAttempts(),
                Instant.ofEpochMilli(job.submitted()),
                submitter,
                members.nameOf(submitter),
                worker,
                worker.flatMap(members::nameOf),
                ifAny(code));
    }

    public JobDetails detailsOf(LedgerJob job) {
        JobPhase phase = phaseOf(job);
        String label = phase == JobPhase.DELAYED ? job.flow().label() : "";
        Optional<String> signal = SignalLabel.parse(label).map(SignalLabel::name);
        Optional<JobDetails.WaitReason> reason = switch (label) {
            case QueueRecord.Wait.CHILDREN -> Optional.of(JobDetails.WaitReason.CHILDREN);
            case QueueRecord.Wait.SPACE -> Optional.of(JobDetails.WaitReason.SPACE);
            default -> signal.map(name -> JobDetails.WaitReason.SIGNAL);
        };
        return new Details(
                infoOf(job),
                phase,
                job.terms().priority(),
                ifAny(job.terms().group()),
                ifAny(job.schedule()),
                timeIf(phase == JobPhase.DELAYED && job.due() != QueueRecord.Wait.ENDLESS, job.due()),
                timeIf(!job.isOpen(), job.ended()),
                job.isBeingCancelled(),
                ifAny(marks.cover(job) ? "" : job.progress()),
                List.copyOf(job.stepNames(0)),
                errorsOf(job),
                job.origin().map(origin -> origin.parent().toString()),
                childrenOf(job),
                ChildSummary.countsOf(job),
                job.flow().signals().stream()
                        .map(one -> new JobDetails.SignalInfo(one.name(), one.sender(), members.nameOf(one.sender())))
                        .toList(),
                reason,
                signal,
                stuckReasonOf(job),
                ifAny(job.terms().team().tenant()),
                job.terms().team().tags(),
                timeIf(!job.schedule().isEmpty(), job.submitted()),
                job.cancelledBy(),
                job.cancelledBy().flatMap(members::nameOf),
                job.successor().map(BinaryId::toString),
                undoOf(job),
                retryUntil(job.retries()));
    }

    private static Optional<Instant> retryUntil(JobRetries retries) {
        return timeIf(
                retries.terms().isOnlyTimed() && retries.until().isPresent(),
                retries.until().orElse(0));
    }

    public List<JobDetails.AttemptError> errorsOf(LedgerJob job) {
        boolean isDeleted = marks.cover(job);
        return job.failures().stream()
                .map(failure -> new JobDetails.AttemptError(
                        failure.attempt(),
                        Instant.ofEpochMilli(failure.time()),
                        failure.code(),
                        isDeleted ? "" : textOf(job, failure)))
                .toList();
    }

    private static Optional<JobDetails.UndoState> undoOf(LedgerJob job) {
        return switch (job.undo().stage()) {
            case NONE, OWED -> Optional.empty();
            case SKIPPED -> Optional.of(JobDetails.UndoState.SKIPPED);
            case BEGUN -> Optional.of(job.isOpen() ? JobDetails.UndoState.UNDOING : JobDetails.UndoState.FAILED);
            case FINISHED -> Optional.of(JobDetails.UndoState.UNDONE);
        };
    }

    private static Optional<String> stuckReasonOf(LedgerJob job) {
        return Optional.of(job.flow().label())
                .filter(label -> job.status() == LedgerJob.Status.WAITING && job.isStuck())
                .map(label -> label.substring(QueueRecord.Wait.STUCK_PREFIX.length()));
    }

    private List<JobDetails.ChildInfo> childrenOf(LedgerJob job) {
        synchronized (live) {
            return ChildSummary.listedOf(job).stream()
                    .map(child -> new JobDetails.ChildInfo(
                            child.name(), child.id().toString(), phaseOfChild(child), ifAny(child.code())))
                    .toList();
        }
    }

    private JobPhase phaseOfChild(LedgerChild child) {
        if (child.result().isPresent()) {
            return JobPhase.DONE;
        }
        // An entry stays open if its parent has left while the child was being cancelled.
        boolean isCancelled = child.isOpen() || child.code().equals(CallException.CANCELLED);
        return live.state().jobOf(child).map(this::phaseOf).orElse(isCancelled ? JobPhase.CANCELLED : JobPhase.FAILED);
    }

    /** Returns the error of a job that has failed or was cancelled. */
    public static CallException errorOf(LedgerJob job) {
        if (job.status() == LedgerJob.Status.CANCELLED) {
            return new CallException(CallException.CANCELLED, "job " + job.id() + " was cancelled");
        }
        String text = job.failures().stream()
                .filter(failure -> failure.attempt() == job.attempts())
                .reduce((earlier, later) -> later)
                .map(failure -> textOf(job, failure))
                .orElse("job " + job.id() + " has failed, and the queue was too full to keep the text");
        return new CallException(
                job.code(),
                job.isUndoing()
                        ? "job " + job.id() + " has not undone all its steps, and a retry goes on with that: " + text
                        : text);
    }

    private static String textOf(LedgerJob job, LedgerJob.Failure failure) {
        return failure.code().equals(CallException.ABANDONED)
                ? "attempt " + failure.attempt() + " has lost its worker: look at the logs of the workers of "
                        + job.terms().service()
                : failure.text();
    }

    public JobSchedule scheduleOf(LedgerSchedule schedule) {
        JobSource source = schedule.source();
        return new Schedule(
                schedule.name(),
                CronText.unambiguous(schedule.cron()),
                schedule.zone(),
                source.terms().service(),
                Instant.ofEpochMilli(schedule.next()),
                source.terms().team().tags(),
                source.submitter(),
                members.nameOf(source.submitter()));
    }

    public QueueStats statsOf(LedgerState state) {
        Map<String, Map<JobPhase, List<LedgerJob>>> jobs = state.jobs().stream()
                .filter(this::isKept)
                .collect(Collectors.groupingBy(job -> job.terms().service(), Collectors.groupingBy(this::phaseOf)));
        Map<String, LedgerJob> oldest = oldestWaitingOf(state);
        List<QueueStats.ServiceStats> services = new ArrayList<>();
        state.services().forEach((name, service) -> {
            Function<JobPhase, List<LedgerJob>> in =
                    phase -> jobs.getOrDefault(name, Map.of()).getOrDefault(phase, List.of());
            services.add(new Counts(
                    name,
                    in.apply(JobPhase.WAITING).size(),
                    in.apply(JobPhase.DELAYED).size(),
                    in.apply(JobPhase.RUNNING).size(),
                    Stream.of(JobPhase.WAITING, JobPhase.DELAYED)
                            .flatMap(phase -> in.apply(phase).stream())
                            .filter(job -> stuckReasonOf(job).isPresent())
                            .count(),
                    in.apply(JobPhase.FAILED).size(),
                    service.doneTotal(),
                    service.failedTotal(),
                    service.cancelledTotal(),
                    Optional.ofNullable(oldest.get(name)).map(job -> Instant.ofEpochMilli(dueSince(job))),
                    service.pause().map(this::pauseOf)));
        });
        return new Stats(
                List.copyOf(services),
                state.space().fullness(),
                QueueRetention.of(host, state),
                host.hasSecondRules()
                        ? Optional.empty()
                        : Optional.of(QueueLimits.upgradeAdvice(
                                host.epochs().sealingState().subject())));
    }

    private QueueStats.PauseInfo pauseOf(ServicePause pause) {
        return new QueueStats.PauseInfo(
                pause.member(), members.nameOf(pause.member()), Instant.ofEpochMilli(pause.since()));
    }

    /** Returns for each service the job that has been due for longest, among those that only lack a worker. */
    public Map<String, LedgerJob> oldestWaitingOf(LedgerState state) {
        Map<String, LedgerService> services = state.services();
        return state.jobs().stream()
                .filter(job -> phaseOf(job) == JobPhase.WAITING
                        && Objects.requireNonNull(services.get(job.terms().service()))
                                .aheadOf(job)
                                .isEmpty())
                .collect(Collectors.toMap(
                        job -> job.terms().service(),
                        job -> job,
                        (one, other) -> dueSince(one) <= dueSince(other) ? one : other));
    }

    public static long dueSince(LedgerJob job) {
        return Math.max(job.submitted(), job.due());
    }

    private static Optional<String> ifAny(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static Optional<Instant> timeIf(boolean applies, long millis) {
        return applies ? Optional.of(Instant.ofEpochMilli(millis)) : Optional.empty();
    }
}
