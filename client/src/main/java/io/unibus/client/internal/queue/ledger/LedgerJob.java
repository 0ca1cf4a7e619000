package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RetryTerms;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One job, without its content. Only the ledger changes it. Times are milliseconds since 1970, and empty text means none. */
public final class LedgerJob {
    /** The code of a job that has a {@link #successor}. */
    public static final String REPLACED = "replaced";

    /** The states of a job. It has left the ledger in the last two. */
    public enum Status {
        WAITING,
        RUNNING,
        FAILED,
        DONE,
        CANCELLED
    }

    public record Step(String name, RecordRef value) {
        int weight() {
            return 64 + QueueSpace.weightOf(name);
        }
    }

    public record Failure(int attempt, long time, String code, String text) {
        int weight() {
            return 16 + QueueSpace.weightOf(code + text);
        }
    }

    private final BinaryId id;
    private final JobSource source;
    private final String schedule;
    private final long submitted;
    private final Optional<ChildOrigin> origin;
    final JobFlow flow = new JobFlow();

    final List<Step> steps = new ArrayList<>();
    final List<Failure> failures = new ArrayList<>();

    /** Is made at the first step, since most jobs have none. */
    private Map<String, RecordRef> stepsByName = Map.of();

    /** Rises with each job that is added or retried, except for a successor. Only comparisons of it are part of the state. */
    long order;

    Status status = Status.WAITING;
    long due;
    boolean isReady;
    boolean isCancelling;
    boolean hasStepped;

    /** True if its submitter was a manager, so that its key binds all submitters. */
    boolean isKeyShared;

    /** True while it holds a place of its tenant. That follows from its status and tolerance. */
    boolean isBusy;

    /** True while it waits after a release or a wait. The first rules do not note that. */
    boolean isAsleep;

    JobUndo undo = JobUndo.NONE;
    Optional<Endpoint> cancelledBy = Optional.empty();
    Optional<BinaryId> successor = Optional.empty();

    /** The token that it had when a manager accepted its new path; 0 once it has stored another step. */
    long acceptedAt;

    int attempts;
    int maxAttempts;

    /** The attempts that use up none of its limit: those before a retry by hand or its undos, and losses without blame. */
    int uncountedAttempts;

    JobRetries retries = JobRetries.NONE;
    long token;

    /** The most suspects that its worker may hold with it, itself included; 0 if it is no suspect. */
    int tolerance;

    Optional<WriterId> worker = Optional.empty();
    String progress = "";
    long ended;

    /** The position of the frame of its latest end; 0 if it had failed when the second rules began. */
    long endPosition;

    /** The number of jobs that this frame has ended after it. */
    int laterEnds;

    String code = "";
    Optional<RecordRef> result = Optional.empty();

    LedgerJob(BinaryId id, JobSource source, String schedule, long submitted) {
        this(id, source, schedule, submitted, Optional.empty());
    }

    LedgerJob(ChildOrigin origin, JobSource source, long submitted) {
        this(origin.idFor(source.terms().service()), source, "", submitted, Optional.of(origin));
    }

    private LedgerJob(BinaryId id, JobSource source, String schedule, long submitted, Optional<ChildOrigin> origin) {
        this.origin = origin;
        this.id = id;
        this.source = source;
        this.schedule = schedule;
        this.submitted = submitted;
        this.maxAttempts = source.terms().attempts();
    }

    /** Returns a job of which only the key is left, with the terms of a submission that has repeated that key. */
    public static LedgerJob of(DoneJob done, Endpoint submitter, JobTerms terms) {
        LedgerJob job = new LedgerJob(
                done.id(),
                new JobSource(submitter, terms, new RecordRef(done.id(), 0, Optional.empty())),
                "",
                done.ended());
        job.status = Status.DONE;
        job.ended = done.ended();
        return job;
    }

    /** Returns a job of which only the file of its result is left. */
    public static LedgerJob of(DoneJob done, Endpoint submitter, JobTerms terms, Endpoint worker, int attempt) {
        LedgerJob job = of(done, submitter, terms);
        job.worker = Optional.of(new WriterId(worker, 0));
        job.attempts = attempt;
        job.maxAttempts = Math.max(attempt, job.maxAttempts);
        job.result = Optional.of(new RecordRef(done.id(), done.position(), done.file()));
        return job;
    }

    void waitFor(long time) {
        status = Status.WAITING;
        due = time;
        isReady = time == 0;
        isAsleep = false;
    }

    public long endPosition() {
        return endPosition;
    }

    public int laterEnds() {
        return laterEnds;
    }

    /** Returns its weight without its steps, errors and flow. */
    int weight() {
        return 96
                + QueueSpace.weightOf(terms().key() + terms().group() + schedule + progress)
                + terms().team().weight()
                + origin.map(spawn -> 32 + QueueSpace.weightOf(spawn.name())).orElse(0);
    }

    /** Returns its weight with its steps, errors and flow under the second rules. */
    public int wholeWeight() {
        int whole = weight() + flow.weight();
        for (Step step : steps) {
            whole += step.weight();
        }
        for (Failure failure : failures) {
            whole += failure.weight();
        }
        return whole;
    }

    Optional<BinaryId> key() {
        return isKeyShared ? terms().sharedKey() : terms().keyOf(source.submitter());
    }

    /** Returns whether it needs a worker for its undos before it can fail or be cancelled, or has begun with them. */
    public boolean hasUndos() {
        return isOpen() && (undo.stage() == JobUndo.Stage.OWED || isUndoing());
    }

    /** Gives it the attempts of its terms anew. The next take brings the worker's policy. */
    void renewAttempts() {
        uncountedAttempts = attempts;
        maxAttempts = attempts + terms().attempts();
        retries = JobRetries.NONE;
    }

    /** Counts an attempt under the policy of a take. A take without one leaves the last policy in force. */
    void beginAttempt(RetryTerms ofTake, long now) {
        attempts++;
        RetryTerms policy = ofTake.equals(RetryTerms.NONE) ? retries.terms() : ofTake;
        if (policy.equals(RetryTerms.NONE) || terms().hasOwnAttempts()) {
            return;
        }
        if (policy.attempts() > 0) {
            maxAttempts = Math.max(attempts, uncountedAttempts + policy.attempts());
        } else if (!retries.terms().isOnlyTimed()) { // from now on, only lost workers use up attempts
            maxAttempts = attempts - 1 + terms().attempts();
        }
        retries = retries.taken(policy, now);
    }

    /** Returns whether the loss of its worker could end it. */
    boolean hasNoAttemptLeft() {
        return attempts >= maxAttempts || retries.isLate();
    }

    /** Returns whether a failure of the running attempt would end it. */
    public boolean isLastAttempt() {
        return retries.terms().isOnlyTimed() ? retries.isLate() : hasNoAttemptLeft();
    }

    /** Returns the attempts that have counted before the running one, since its submission, a retry by hand or the start of its undos. */
    public int earlierAttempts() {
        return Math.max(0, attempts - uncountedAttempts - 1);
    }

    /** Returns false if it has certainly never got its attempts anew. */
    public boolean mayBeRetried() {
        return uncountedAttempts > 0;
    }

    public JobRetries retries() {
        return retries;
    }

    public boolean isOpen() {
        return status == Status.WAITING || status == Status.RUNNING;
    }

    public Optional<RecordRef> step(String name) {
        return Optional.ofNullable(stepsByName.get(name));
    }

    void add(Step step) {
        stepsByName = steps.isEmpty() ? new HashMap<>() : stepsByName;
        stepsByName.putIfAbsent(step.name(), step.value());
        steps.add(step);
    }

    /** Returns its submission, and the steps, results and signals that it pins. */
    public Stream<RecordRef> records() {
        List<RecordRef> records = new ArrayList<>();
        records.add(source.record());
        steps.forEach(step -> records.add(step.value()));
        records.addAll(flow.records());
        return records.stream();
    }

    public List<Step> steps() {
        return List.copyOf(steps);
    }

    /** Returns the most steps that it can store. Each of them may need another for its undo. */
    public int maxSteps() {
        return isUndoing() ? 2 * QueueLimits.MAX_STEPS : QueueLimits.MAX_STEPS;
    }

    public int stepCount() {
        return steps.size();
    }

    /** Returns the names of its steps from an index on. */
    public List<String> stepNames(int from) {
        List<String> names = new ArrayList<>();
        for (int i = from; i < steps.size(); i++) {
            names.add(steps.get(i).name());
        }
        return names;
    }

    /** Returns whether its last attempt before this one was evicted. */
    public boolean isSuspect() {
        return tolerance > 0;
    }

    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    public JobTerms terms() {
        return source.terms();
    }

    public BinaryId id() {
        return id;
    }

    public JobSource source() {
        return source;
    }

    public String schedule() {
        return schedule;
    }

    public long submitted() {
        return submitted;
    }

    public Status status() {
        return status;
    }

    public long due() {
        return due;
    }

    public boolean isCancelling() {
        return isCancelling;
    }

    public JobUndo undo() {
        return undo;
    }

    /** Returns whether its attempts only run the undos of its steps. */
    public boolean isUndoing() {
        return undo.stage() == JobUndo.Stage.BEGUN;
    }

    /** Returns whether it will not go forward again, since it is being cancelled or undone. */
    public boolean isStopping() {
        return isCancelling || isUndoing();
    }

    /** Returns whether it was cancelled, and has not stopped or undone its steps yet. */
    public boolean isBeingCancelled() {
        return isCancelling || (isOpen() && isUndoing() && undo.cause().isEmpty());
    }

    /** Returns the member that has cancelled it. That is empty under the first rules, and if its parent's end has cancelled it. */
    public Optional<Endpoint> cancelledBy() {
        return cancelledBy;
    }

    /** Returns the job that has replaced it. */
    public Optional<BinaryId> successor() {
        return successor;
    }

    /** Returns whether it waits as a stuck job, or is tried again as one and has stored no step yet. */
    public boolean isStuck() {
        return flow.label.startsWith(QueueRecord.Wait.STUCK_PREFIX);
    }

    /** Returns whether a manager has let its present run take another path than its past. */
    public boolean mayDiverge() {
        return acceptedAt > 0 && token > acceptedAt;
    }

    public int attempts() {
        return attempts;
    }

    public int maxAttempts() {
        return retries.isLate() ? attempts : maxAttempts;
    }

    public long token() {
        return token;
    }

    /** Returns the writer that took it last. */
    public Optional<WriterId> worker() {
        return worker;
    }

    public String progress() {
        return progress;
    }

    public long ended() {
        return ended;
    }

    /** Returns the code with which it has failed or was cancelled. */
    public String code() {
        return code;
    }

    public Optional<RecordRef> result() {
        return result;
    }

    /** Returns the spawn that has made it, if it is a child. */
    public Optional<ChildOrigin> origin() {
        return origin;
    }

    public JobFlow flow() {
        return flow;
    }

    /** Returns whether its own handler has set its due time, so that a run before that would only wait again. */
    public boolean isAsleep() {
        return isAsleep || isInWait();
    }

    /** Returns whether its key binds all submitters. */
    public boolean isKeyShared() {
        return isKeyShared;
    }

    /** Returns whether a wait has released it, and no arrival has ended that wait. */
    public boolean isInWait() {
        return due != 0 && (flow.threshold > 0 || !flow.label.isEmpty());
    }
}
