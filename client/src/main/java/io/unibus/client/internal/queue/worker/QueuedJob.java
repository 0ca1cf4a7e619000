package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.output.OutputEmitter;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.relay.SettlingJob;
import io.unibus.client.internal.relay.SlotShare;
import io.unibus.client.internal.run.LargeSteps;
import io.unibus.client.internal.run.RunHost;
import io.unibus.client.internal.run.RunSteps;
import io.unibus.client.internal.run.StepValue;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.JsonCodec;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** An attempt as its handler sees it. Thread-safe. */
final class QueuedJob
        implements IncomingJob,
                RunHost.Provider,
                RunSteps.Provider,
                SettlingJob,
                SlotShare.Holder,
                LargeSteps,
                StepRecords {
    private final QueueLog log;
    private final WorkerStores stores;
    private final QueueAttempt attempt;
    private final LedgerJob job;
    private final QueueRecord.Submit record;
    private final OutputEmitter emitter;
    private final RunSteps steps;
    private final AttemptWaits waits;
    private final JobDecisions decisions;
    private final QueueRunHost host;

    private QueuedJob(QueueLog log, QueueAttempt attempt, QueueRecord.Submit record, WorkerStores stores) {
        this.stores = stores;
        this.log = log;
        this.attempt = attempt;
        this.job = attempt.job;
        this.record = record;
        this.waits = new AttemptWaits(log, attempt);
        this.decisions = new JobDecisions(log, attempt, this, stores.notes());
        this.host = new QueueRunHost(log, attempt, this, decisions, stores);
        this.steps = new RunSteps(this, host);
        this.emitter = stores.output().emitterOf(job.id(), attempt.token, attempt.decided());
    }

    /** Fetches the content of an attempt, and then runs its handler on a thread of its own. */
    static void start(QueueLog log, QueueAttempt attempt, ServiceOffer offer, JobHandler handler, WorkerStores stores) {
        CompletableFuture<Optional<FrameCache.SignedRecord>> content =
                AttemptWaits.catchUpIfMissing(log, log.records().readTaken(attempt.job.source()));
        var unused = attempt.decided().thenRun(() -> content.cancel(false));
        var unusedToo = content.whenCompleteAsync(
                (found, failure) -> {
                    try {
                        attempt.returned(
                                failure == null ? run(log, attempt, found, offer, handler, stores) : Optional.empty());
                    } catch (RuntimeException | Error e) {
                        log.host().failed(e);
                    }
                },
                log.host().runtime().executor(ClientRuntime.Work.CALLS));
    }

    /** Runs the handler only on what the submitter has signed, whatever a checkpoint has said about the job. */
    private static Optional<HandlerRun.Outcome> run(
            QueueLog log,
            QueueAttempt attempt,
            Optional<FrameCache.SignedRecord> found,
            ServiceOffer offer,
            JobHandler handler,
            WorkerStores stores) {
        QueueRecord.Submit record = found.flatMap(signed -> QueueLog.submissionOf(attempt.job, signed))
                .orElse(null);
        if (record == null && attempt.heldOrCancel().isEmpty()) {
            return Optional.empty();
        }
        if (record == null) {
            CallException missing = AttemptWaits.missing("the signed record of job " + attempt.job.id());
            log.host().reports().jobFailed(attempt.label.toString(), missing);
            return Optional.of(new HandlerRun.Threw(missing.code(), missing.getMessage(), missing));
        }
        // Under the second rules, a manager or the bound of a debounce can bring the signed time forward.
        long due = log.host().hasSecondRules() ? Math.min(record.due(), attempt.job.due()) : record.due();
        if (attempt.job.schedule().isEmpty() && due > log.host().runtime().millis()) {
            attempt.leave("the job is not due yet", new QueueRecord.Release(attempt.job.id(), attempt.token, due));
        }
        attempt.started(record, attempt.job.origin().flatMap(spawn -> found).flatMap(FrameCache.SignedRecord::note));
        QueuedJob job = new QueuedJob(log, attempt, record, stores);
        if (offer.parksAtOnce()) {
            job.host.keepSlot(Duration.ZERO);
        }
        return attempt.run
                .run(
                        same -> job.runWith(handler),
                        job,
                        offer.hasErrorDetails(),
                        log.host().reports()::jobFailed)
                .filter(outcome -> !(outcome instanceof HandlerRun.Threw threw
                        && stores.unread().passOn(attempt, threw.thrown())))
                .map(outcome -> outcome instanceof HandlerRun.Threw threw ? job.explained(threw) : outcome);
    }

    private HandlerRun.Threw explained(HandlerRun.Threw threw) {
        HandlerRun.Threw located =
                steps.stepOf(threw.thrown()).map(threw::inStep).orElse(threw);
        return steps.advice().map(located::withAdvice).orElse(located);
    }

    private void runWith(JobHandler handler) throws Exception {
        if (attempt.isUndoing) {
            if (!host.undos.awaitsChildren()) {
                steps.run(handler);
            }
            return;
        }
        if (job.origin().isPresent()) {
            decisions.requireNotDecided();
        }
        if (attempt.hadChildren && unjoinedChildren().resume()) {
            return;
        }
        steps.run(same -> handleWith(handler));
        if (attempt.hadChildren || host.hasSpawned() || decisions.enclosed.hasAny()) {
            unjoinedChildren().afterSuccess();
        }
    }

    private UnjoinedChildren unjoinedChildren() {
        return new UnjoinedChildren(log, attempt, this, decisions, stores.notes());
    }

    private void handleWith(JobHandler handler) throws Exception {
        if (attempt.hasPast) {
            host.past(); // fetches it now, so that no timer of the handler runs meanwhile
        }
        handler.handle(this);
    }

    @Override
    public RunHost host() {
        return host;
    }

    @Override
    public RunSteps steps() {
        return steps;
    }

    @Override
    public CompletableFuture<Boolean> settled() {
        return attempt.run.settled();
    }

    @Override
    public String id() {
        return job.id().toString();
    }

    @Override
    public String service() {
        return job.terms().service();
    }

    @Override
    public int attempt() {
        return attempt.number;
    }

    @Override
    public boolean isLastAttempt() {
        return attempt.isLast();
    }

    @Override
    public SlotShare share() {
        return attempt.share;
    }

    @Override
    public Endpoint submitter() {
        return job.source().submitter();
    }

    @Override
    public Optional<MemberName> submitterName() {
        return log.members().nameOf(submitter());
    }

    @Override
    public Optional<String> tenant() {
        return Optional.of(job.terms().team().tenant()).filter(name -> !name.isEmpty());
    }

    @Override
    public Map<String, String> tags() {
        return job.terms().team().tags();
    }

    @Override
    public Optional<Instant> tick() {
        return job.schedule().isEmpty() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(job.submitted()));
    }

    @Override
    public MessageType type() {
        return record.content().type();
    }

    @Override
    public byte[] bytes() {
        return content().bytes();
    }

    /** {@inheritDoc} Transfers wait through an outage, since the end of the attempt interrupts them. */
    @Override
    public JobContent content() {
        return contentOf(record.content());
    }

    @Override
    public <T> T json(JsonCodec<T> codec) {
        return steps.withCodec(() -> IncomingJob.super.json(codec));
    }

    @Override
    public <T> void replyJson(JsonCodec<T> codec, T value) {
        steps.withCodec(() -> {
            IncomingJob.super.replyJson(codec, value);
            return true;
        });
    }

    @Override
    public Map<String, String> headers() {
        return record.headers();
    }

    @Override
    public boolean isCancelled() {
        return cancellation().isPresent();
    }

    @Override
    public Optional<CallException> cancellation() {
        return attempt.run.cancellation();
    }

    @Override
    public Duration lease() {
        return Duration.ofMillis(job.terms().leaseMillis());
    }

    @Override
    public void giveUp() {
        attempt.giveUp();
    }

    @Override
    public void handBack() {
        attempt.leave("the handler has handed the job back", new QueueRecord.Release(job.id(), attempt.token, 0));
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        replyWith(JobContent.of(type, bytes));
    }

    @Override
    public void replyWith(JobContent content) {
        if (!attempt.decided().isDone() && !attempt.isUndoing) {
            attempt.run.reply(stores.results().store(attempt, content, waits::pause));
        }
    }

    @Override
    public void emit(MessageType type, byte[] bytes) {
        steps.emit(type, bytes);
    }

    @Override
    public void emitInStep(String step, int stepTry, MessageType type, byte[] bytes) {
        emitter.emit(step, stepTry, type, bytes);
    }

    @Override
    public void progress(String text) {
        attempt.space.progress(QueueLimits.requireProgress(text));
    }

    @Override
    public Optional<CallPart> findStep(String name) {
        return findValue(name).map(value -> partOf(name, value));
    }

    @Override
    public Optional<QueueContent> findValue(String name) {
        QueueLimits.requireName("step", name);
        return waits.query(now -> now.step(name))
                .map(step -> waits.await(waits.read(step))
                        .flatMap(signed -> QueueLog.valueOf(job, name, signed))
                        .orElseThrow(() -> waits.notShown("a step")));
    }

    private CallPart partOf(String step, QueueContent value) {
        return new CallPart(
                value.type(),
                value.file().isPresent()
                        ? files().download(step, value)
                        : contentOf(value).bytes());
    }

    private JobContent contentOf(QueueContent value) {
        return log.files().contentOf(value, BoundedWaits.FOR_EVER);
    }

    private StepFiles files() {
        return new StepFiles(log, attempt, waits, stores.results());
    }

    @Override
    public long fileSizeOf(String step) {
        return waits.isFile(step) ? contentOf(findValue(step).orElseThrow()).size() : 0;
    }

    @Override
    public CallPart storeStep(String name, MessageType type, byte[] bytes) {
        if (!StepFiles.needsFile(bytes.length)) {
            return partOf(name, store(name, new QueueContent(type, bytes.clone())));
        }
        return storeContent(name, JobContent.of(type, bytes))
                ? new CallPart(type, bytes.clone())
                : findStep(name).orElseThrow();
    }

    @Override
    public boolean storeContent(String step, JobContent value) {
        if (findValue(step).isPresent()) {
            noteStep(value.type());
            return false;
        }
        QueueContent own = StepFiles.needsFile(value.size())
                ? files().upload(step, value)
                : new QueueContent(value.type(), value.bytes());
        try {
            QueueContent stored = store(step, own);
            if (stored.type().equals(own.type())
                    && stored.file().equals(own.file())
                    && Arrays.equals(stored.bytes(), own.bytes())) {
                return true;
            }
        } catch (CallException e) {
            if (StepSpace.isRefusal(e)) { // after any other error, the record may still count
                log.files().discard(own);
            }
            throw e;
        }
        log.files().discard(own);
        return false;
    }

    @Override
    public QueueContent store(String name, QueueContent value) {
        QueueRecord.Step step = new QueueRecord.Step(job.id(), attempt.token, name, value);
        Optional<QueueContent> stored = findValue(name);
        while (stored.isEmpty()) {
            if (waits.query(now -> now.stepCount() >= now.maxSteps())) {
                throw attempt.space.refuse("too-many-steps", "a job has at most 1000 steps: go on in a new job");
            }
            host.undos.beforeWrite(name, value.type());
            stored = write(step) ? Optional.of(value) : findValue(name);
        }
        noteStep(value.type());
        host.undos.afterWrite(name, value.type());
        return stored.get();
    }

    private void noteStep(MessageType type) {
        if (!QueueContent.isBookkeeping(type)) {
            attempt.stepped();
        }
    }

    /** Returns whether the step is known to be stored. */
    private boolean write(QueueRecord.Step step) {
        try {
            return decisions.write(step, note -> stores.steps().store(attempt, step, note));
        } catch (OutcomeUnknownException e) {
            return false;
        }
    }

    @Override
    public <T> T untimed(Callable<T> wait) throws Exception {
        attempt.space.pauseLimit();
        try {
            return wait.call();
        } finally {
            attempt.space.resumeLimit();
            if (attempt.hasTimeLimit()) {
                log.live().wake();
            }
        }
    }

    @Override
    public String step(String name, Callable<String> work) throws Exception {
        return steps.step(name, StepValue.TEXT, Optional.empty(), Optional.empty(), work);
    }

    @Override
    public String step(String name, StepOption option, Callable<String> work) throws Exception {
        return steps.step(name, StepValue.TEXT, Optional.of(option), Optional.empty(), work);
    }

    @Override
    public String step(String name, Duration timeout, Callable<String> work) throws Exception {
        return steps.step(name, StepValue.TEXT, Optional.empty(), Optional.of(timeout), work);
    }

    @Override
    public String step(String name, StepOption option, Duration timeout, Callable<String> work) throws Exception {
        return steps.step(name, StepValue.TEXT, Optional.of(option), Optional.of(timeout), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, Callable<T> work) throws Exception {
        return steps.step(name, StepValue.of(codec), Optional.empty(), Optional.empty(), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, StepOption option, Callable<T> work) throws Exception {
        return steps.step(name, StepValue.of(codec), Optional.of(option), Optional.empty(), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, Duration timeout, Callable<T> work) throws Exception {
        return steps.step(name, StepValue.of(codec), Optional.empty(), Optional.of(timeout), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, StepOption option, Duration timeout, Callable<T> work)
            throws Exception {
        return steps.step(name, StepValue.of(codec), Optional.of(option), Optional.of(timeout), work);
    }

    @Override
    public String first(String name, List<Callable<String>> branches) throws Exception {
        return steps.first(name, StepValue.TEXT, branches);
    }

    @Override
    public <T> T jsonFirst(String name, JsonCodec<T> codec, List<Callable<T>> branches) throws Exception {
        return steps.first(name, StepValue.of(codec), branches);
    }

    @Override
    public void sleep(String name, Duration duration) {
        steps.sleep(name, duration);
    }

    @Override
    public void storeSleep(String name, Duration duration) {
        host.orLeave(name, host.sleep(name, duration));
    }

    @Override
    public ChildJob spawn(String name, JobRequest request) {
        return steps.spawn(name, request);
    }

    @Override
    public List<ChildJob> spawnAll(String name, Map<String, JobRequest> requests) {
        return steps.spawnAll(name, requests);
    }

    @Override
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return steps.spawnAll(name, requests);
    }

    @Override
    public List<ChildJob> storeChildren(Map<String, JobRequest> children) {
        return host.orLeave("", host.spawn("", children));
    }

    @Override
    public List<ChildOutcome> joinOutcomes(List<ChildJob> children, Optional<Duration> timeout) {
        return steps.join(children.stream().map(ChildJob::name).toList(), timeout);
    }

    @Override
    public List<ChildOutcome> storeJoin(String name, List<String> children, Optional<Duration> timeout) {
        return host.orLeave(name, host.join(name, children, timeout));
    }

    @Override
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return steps.waitForSignal(wait);
    }

    @Override
    public Optional<JobSignal> storeSignalWait(String name, SignalWait wait) {
        return host.orLeave(name, host.signal(name, wait));
    }

    @Override
    public Optional<JobAnswer> ask(JobQuestion question) {
        return steps.ask(question);
    }

    @Override
    public boolean withdraw(String name) {
        return steps.withdraw(name);
    }

    @Override
    public Optional<JobAnswer> storeQuestion(String name, JobQuestion question) {
        return host.orLeave(name, host.askAlone(name, question));
    }

    @Override
    public String toString() {
        return "IncomingJob[" + job.id() + ", attempt " + attempt.number + "]";
    }
}
