package io.unibus.testing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.Identity;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.flow.ChildTerms;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.run.RunAdvice;
import io.unibus.client.internal.run.RunSteps;
import io.unibus.client.internal.run.StepValue;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobContent;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.JsonCodec;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** A job of the service {@code test} that runs a handler without a node. Set it up before the handler runs. It keeps its steps, children and signals from one run to the next. */
public final class FakeJob implements IncomingJob {
    private static final CallPart EMPTY = new CallPart(MessageType.TEXT, new byte[0]);
    private static final Endpoint WORKER = Identity.generate(new SecureRandom()).endpoint();

    /** Ends a run whose handler waits for something that the test has not provided. */
    private static final class EndlessWaitException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        EndlessWaitException(String awaited) {
            super("the handler would wait for ever for " + awaited);
        }
    }

    private final JobContent content;
    private final FakeChildren children = new FakeChildren();
    private final Map<String, JobHandler> childHandlers;
    private final int depth;
    private String id = randomId();
    private JobRequest options = JobRequest.to("test");
    private Optional<Instant> tick = Optional.empty();
    private int attempt = 1;
    private boolean isLastAttempt;
    private Endpoint submitter;
    private MemberName submitterName = MemberName.of("alice");
    private volatile CallPart result = EMPTY;
    private volatile boolean isJobCancelled;
    private final FakeHost host = new FakeHost(this, children, this::fallAsleep, this::getStuck);
    private volatile RunSteps stepRun = new RunSteps(this, host);

    @GuardedBy("this")
    private final List<String> reports = new ArrayList<>();

    @GuardedBy("this")
    private Optional<CallException> cancellation = Optional.empty();

    @GuardedBy("this")
    private Optional<Thread> thread = Optional.empty();

    @GuardedBy("this")
    private boolean isAsleep;

    @GuardedBy("this")
    private final List<CallPart> emitted = new ArrayList<>();

    @GuardedBy("this")
    private Optional<String> endlessWait = Optional.empty();

    @GuardedBy("this")
    private boolean hasFailed;

    /** Creates a job with text. */
    public FakeJob(String text) {
        this(new CallPart(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Creates a job with content of any type. */
    public FakeJob(CallPart content) {
        this(JobContent.of(content.type(), content.bytes()));
    }

    /** Creates a job with content of any size. As in a queue, a large one has a file id, and may be too large for {@link #bytes}. */
    public FakeJob(JobContent content) {
        this(content, Identity.generate(new SecureRandom()).endpoint(), new ConcurrentHashMap<>(), 1);
    }

    private FakeJob(JobContent content, Endpoint submitter, Map<String, JobHandler> childHandlers, int depth) {
        this.submitter = submitter;
        this.childHandlers = childHandlers;
        this.depth = depth;
        this.content = content.size() > JobRequest.MAX_BYTES
                ? JobContent.stored(content.type(), content.size(), randomId(), content::stream)
                : content;
    }

    /** Creates the job of a submission. */
    static FakeJob of(JobRequest request) {
        FakeJob job = new FakeJob(request.content());
        job.options = request;
        return job;
    }

    private static String randomId() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    /** Sets the id, which is random by default. */
    public FakeJob id(String id) {
        this.id = id;
        return this;
    }

    @Override
    public String id() {
        return id;
    }

    /** Sets the number of the attempt, which is 1 by default. */
    public FakeJob attempt(int attempt) {
        this.attempt = attempt;
        return this;
    }

    @Override
    public int attempt() {
        return attempt;
    }

    @Override
    public boolean isLastAttempt() {
        return isLastAttempt;
    }

    /** Sets the submitter's name, which is {@code alice} by default. */
    public FakeJob name(String name) {
        submitterName = MemberName.of(name);
        return this;
    }

    /** Sets the submitter's endpoint. */
    public FakeJob endpoint(Endpoint endpoint) {
        submitter = endpoint;
        return this;
    }

    /** Sets a header. */
    public FakeJob header(String name, String value) {
        options = options.header(name, value);
        return this;
    }

    /** Sets the tenant, which its children inherit. */
    public FakeJob tenant(String tenant) {
        options = options.tenant(tenant);
        return this;
    }

    @Override
    public Optional<String> tenant() {
        return options.tenant();
    }

    /** Sets a tag, which its children inherit. */
    public FakeJob tag(String name, String value) {
        options = options.tag(name, value);
        return this;
    }

    @Override
    public Map<String, String> tags() {
        return options.tags();
    }

    /** Sets the time for which a schedule has made the job. */
    public FakeJob tick(Instant time) {
        tick = Optional.of(time);
        return this;
    }

    @Override
    public Optional<Instant> tick() {
        return tick;
    }

    /** Sets the text that an earlier attempt has stored for a step. */
    public FakeJob storedStep(String name, String text) {
        storeStep(name, MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /** Sets the handler for all descendants of a service. It runs while their parent waits. Without one, they stay open. */
    public FakeJob childHandler(String service, JobHandler handler) {
        childHandlers.put(service, handler);
        return this;
    }

    /** Stores a signal of the present submitter. In this fake, a wait without {@code allow} accepts nobody else. */
    public FakeJob signal(String name, String text) {
        return signal(name, text, submitter);
    }

    /** Stores a signal of any member. */
    public FakeJob signal(String name, String text, Endpoint sender) {
        JobContent body = JobContent.of(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
        return signal(new JobSignal(name, sender, sender.equals(submitter) ? submitterName() : Optional.empty(), body));
    }

    /** Stores a signal with content of any type. Other content with the same name and sender fails as {@code signal-repeated}. */
    public FakeJob signal(JobSignal signal) {
        JobContent copy = JobContent.of(
                signal.content().type(),
                FakeLimits.copyOfSmall("a signal", signal.content().bytes()));
        host.add(new JobSignal(signal.name(), signal.sender(), signal.senderName(), copy));
        return this;
    }

    /** Answers the open or the next question of this name, as the first member that it allows, or else as the submitter. Each answer serves once. */
    public FakeJob answer(String name, String text) {
        return answer(name, text, "");
    }

    /** Answers with a choice and a comment, like {@link #answer(String, String)}. */
    public FakeJob answer(String name, String text, String comment) {
        host.prepareAnswer(name, text, comment);
        return this;
    }

    /** Returns the questions that a person would have seen, in their order. */
    public List<JobQuestion> asked() {
        return host.asked();
    }

    /**
     * Runs a handler on this thread, and returns its result. After a sleep or a wait, it runs the open children and then the handler
     * again, and a time-out passes at once. Of several waits, those that the test has provided for end first, and then the
     * earliest. A run after a permanent failure is a retry, which keeps only the children that are done.
     *
     * <p>After a permanent failure or a {@link #cancel()}, it runs the undos before it throws. If one fails, it throws that error, and
     * the next run goes on undoing.
     *
     * @throws IllegalStateException if the handler would wait for ever; provide what it waits for, and run it again
     * @throws CallException {@code abandoned} if the handler gives up or hands the job back; {@code replay-diverged} if a queue
     *     would leave the job stuck; or the code of a cancellation
     * @throws Exception what the handler throws
     */
    public CallPart run(JobHandler handler) throws Exception {
        if (!host.isUndoing()) {
            try {
                return runAttempt(handler);
            } catch (Exception e) {
                if (!((hasFailed() || isJobCancelled) && host.undos.begin(e, host.steps(0)))) {
                    throw e;
                }
            } finally {
                isJobCancelled = false;
            }
        }
        var unused = runAttempt(handler);
        throw host.undos.cause().orElseThrow();
    }

    private CallPart runAttempt(JobHandler handler) throws Exception {
        try {
            do {
                begin();
                try {
                    if (!host.isUndoing()) {
                        children.runOpen();
                    }
                    stepRun.run(handler);
                    if (!isCancelled() && !host.isUndoing()) {
                        children.awaitUnjoined();
                    }
                } catch (Exception e) {
                    if (!isCancelled()) {
                        noteFailure(e);
                        throw e;
                    }
                }
            } while (wake());
            requireRunning();
            return result;
        } finally {
            end();
        }
    }

    private synchronized void noteFailure(Exception thrown) {
        hasFailed = isLastAttempt
                || FakeChildren.isPermanent(thrown)
                || stepRun.advice().filter(RunAdvice::isFinal).isPresent();
    }

    /** Returns whether the last run has failed for good. */
    synchronized boolean hasFailed() {
        return hasFailed;
    }

    private synchronized void begin() {
        requireRunning();
        if (hasFailed && !host.isUndoing()) {
            children.keepOnlyDone();
            hasFailed = false;
        }
        result = EMPTY;
        stepRun = new RunSteps(this, host);
        thread = Optional.of(Thread.currentThread());
    }

    private synchronized boolean wake() {
        if (endlessWait.isPresent()) {
            throw new EndlessWaitException(endlessWait.get());
        }
        boolean wasAsleep = isAsleep;
        isAsleep = false;
        return wasAsleep;
    }

    private synchronized void end() {
        if (cancellation.isPresent()) {
            Thread.interrupted();
        }
        stepRun = new RunSteps(this, host);
        thread = Optional.empty();
        endlessWait = Optional.empty();
        cancellation = Optional.empty();
        isAsleep = false;
    }

    private void requireRunning() {
        cancellation().ifPresent(reason -> {
            throw reason;
        });
    }

    /** Interrupts the handler, as a queue does when its job is cancelled. Any thread may call it. */
    public void cancel() {
        cancel(CallException.CANCELLED);
    }

    /** Interrupts the handler with another code, such as {@code time-limit}. */
    public void cancel(String code) {
        boolean cancelsJob = code.equals(CallException.CANCELLED);
        if (cancelsJob && (host.isUndoing() || host.undos.delays(this::cancel))) {
            return;
        }
        isJobCancelled = cancelsJob;
        interrupt(code);
    }

    private synchronized void interrupt(String code) {
        cancellation = Optional.of(new CallException(code, "the attempt was cancelled"));
        thread.ifPresent(Thread::interrupt);
    }

    /** Returns the values of the stored steps, in their order. */
    public Map<String, CallPart> steps() {
        return host.values();
    }

    /** Returns the sleeps so far, in their order. */
    public Map<String, Duration> sleeps() {
        return host.sleeps();
    }

    /** Returns the texts that the handler has given to {@link #progress}. */
    public synchronized List<String> reports() {
        return List.copyOf(reports);
    }

    /** Returns the requests of its children by their names, in their order. */
    public Map<String, JobRequest> spawned() {
        return children.requests();
    }

    /** Returns the live output of all runs so far. */
    public synchronized List<CallPart> emitted() {
        return List.copyOf(emitted);
    }

    @Override
    public synchronized void emit(MessageType type, byte[] bytes) {
        emitted.add(new CallPart(type, FakeLimits.copyOfSmall("a part of live output", bytes)));
    }

    @Override
    public <T> T json(JsonCodec<T> codec) {
        return stepRun.withCodec(() -> IncomingJob.super.json(codec));
    }

    @Override
    public <T> void replyJson(JsonCodec<T> codec, T value) {
        stepRun.withCodec(() -> {
            IncomingJob.super.replyJson(codec, value);
            return true;
        });
    }

    @Override
    public Map<String, String> headers() {
        return options.headers();
    }

    @Override
    public synchronized void progress(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > QueueLimits.MAX_PROGRESS_BYTES) {
            throw new MalformedException("progress", "it has at most 256 bytes: store larger values as steps");
        }
        reports.add(text);
    }

    @Override
    public Optional<CallPart> findStep(String name) {
        return host.find(name);
    }

    @Override
    public CallPart storeStep(String name, MessageType type, byte[] bytes) {
        return host.store(name, type, bytes);
    }

    @Override
    public String step(String name, Callable<String> work) throws Exception {
        return stepRun.step(name, StepValue.TEXT, Optional.empty(), Optional.empty(), work);
    }

    @Override
    public String step(String name, StepOption option, Callable<String> work) throws Exception {
        return stepRun.step(name, StepValue.TEXT, Optional.of(option), Optional.empty(), work);
    }

    @Override
    public String step(String name, Duration timeout, Callable<String> work) throws Exception {
        return stepRun.step(name, StepValue.TEXT, Optional.empty(), Optional.of(timeout), work);
    }

    @Override
    public String step(String name, StepOption option, Duration timeout, Callable<String> work) throws Exception {
        return stepRun.step(name, StepValue.TEXT, Optional.of(option), Optional.of(timeout), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, Callable<T> work) throws Exception {
        return stepRun.step(name, StepValue.of(codec), Optional.empty(), Optional.empty(), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, StepOption option, Callable<T> work) throws Exception {
        return stepRun.step(name, StepValue.of(codec), Optional.of(option), Optional.empty(), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, Duration timeout, Callable<T> work) throws Exception {
        return stepRun.step(name, StepValue.of(codec), Optional.empty(), Optional.of(timeout), work);
    }

    @Override
    public <T> T jsonStep(String name, JsonCodec<T> codec, StepOption option, Duration timeout, Callable<T> work)
            throws Exception {
        return stepRun.step(name, StepValue.of(codec), Optional.of(option), Optional.of(timeout), work);
    }

    @Override
    public String first(String name, List<Callable<String>> branches) throws Exception {
        return stepRun.first(name, StepValue.TEXT, branches);
    }

    @Override
    public <T> T jsonFirst(String name, JsonCodec<T> codec, List<Callable<T>> branches) throws Exception {
        return stepRun.first(name, StepValue.of(codec), branches);
    }

    @Override
    public void sleep(String name, Duration duration) {
        stepRun.sleep(name, duration);
    }

    @Override
    public void storeSleep(String name, Duration duration) {
        host.orLeave(name, host.sleep(name, duration));
    }

    @Override
    public ChildJob spawn(String name, JobRequest request) {
        return stepRun.spawn(name, request);
    }

    @Override
    public List<ChildJob> spawnAll(String name, Map<String, JobRequest> requests) {
        return stepRun.spawnAll(name, requests);
    }

    @Override
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return stepRun.spawnAll(name, requests);
    }

    @Override
    public List<ChildJob> storeChildren(Map<String, JobRequest> requests) {
        requireRunning();
        children.requireSpaceFor(requests.keySet());
        List<ChildJob> spawned = new ArrayList<>();
        requests.forEach((name, request) -> {
            ChildJob child = new ChildJob(name, randomId());
            spawned.add(children.spawn(child, request, () -> newChild(child.id(), request)::runAsChild));
        });
        return List.copyOf(spawned);
    }

    private FakeJob newChild(String childId, JobRequest request) {
        if (depth >= QueueLimits.MAX_DEPTH) {
            throw JobFailureException.permanent("invalid-child", "jobs nest at most 16 deep: submit a new job instead");
        }
        FakeJob child = new FakeJob(request.content(), WORKER, childHandlers, depth + 1)
                .id(childId)
                .name("worker");
        child.options = ChildTerms.inherit(request, tenant(), tags());
        return child;
    }

    /** Runs one attempt of a submitted job with the handlers of its queue, and returns empty if the job stays open. */
    Optional<JobResult> runInQueue(Map<String, JobHandler> handlers, int number, boolean isLast) throws Exception {
        childHandlers.clear();
        childHandlers.putAll(handlers);
        isLastAttempt = isLast;
        return runUnlessWaiting(number);
    }

    private Optional<JobResult> runUnlessWaiting(int number) throws Exception {
        JobHandler handler = childHandlers.get(service());
        try {
            return handler == null
                    ? Optional.empty()
                    : Optional.of(new JobResult(WORKER, number, attempt(number).run(handler)));
        } catch (EndlessWaitException e) {
            return Optional.empty();
        }
    }

    private Optional<JobResult> runAsChild(int number) throws Exception {
        try {
            return runUnlessWaiting(number);
        } catch (Exception e) {
            throw hasFailed()
                    ? JobFailureException.permanent(FakeChildren.codeOf(e), String.valueOf(e.getMessage()))
                    : e;
        }
    }

    @Override
    public List<ChildOutcome> joinOutcomes(List<ChildJob> jobs, Optional<Duration> timeout) {
        return stepRun.join(jobs.stream().map(ChildJob::name).toList(), timeout);
    }

    @Override
    public List<ChildOutcome> storeJoin(String name, List<String> names, Optional<Duration> timeout) {
        return host.orLeave(name, host.join(name, names, timeout));
    }

    @Override
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return stepRun.waitForSignal(wait);
    }

    @Override
    public Optional<JobSignal> storeSignalWait(String name, SignalWait wait) {
        return host.orLeave(name, host.signal(name, wait));
    }

    @Override
    public Optional<JobAnswer> ask(JobQuestion question) {
        return stepRun.ask(question);
    }

    @Override
    public boolean withdraw(String name) {
        return stepRun.withdraw(name);
    }

    @Override
    public Optional<JobAnswer> storeQuestion(String name, JobQuestion question) {
        return host.orLeave(name, host.ask(name, question, /* inTurn= */ false));
    }

    private synchronized void getStuck(String reason) {
        cancellation = cancellation.or(() -> Optional.of(new CallException("replay-diverged", reason)));
    }

    private synchronized void fallAsleep(Optional<String> forEver) {
        isAsleep = true;
        endlessWait = forEver;
    }

    @Override
    public String service() {
        return options.service();
    }

    @Override
    public Endpoint submitter() {
        return submitter;
    }

    @Override
    public Optional<MemberName> submitterName() {
        return Optional.of(submitterName);
    }

    @Override
    public MessageType type() {
        return content.type();
    }

    @Override
    public JobContent content() {
        return content;
    }

    @Override
    public byte[] bytes() {
        return content.bytes();
    }

    @Override
    public boolean isCancelled() {
        return cancellation().isPresent();
    }

    @Override
    public synchronized Optional<CallException> cancellation() {
        return isAsleep ? Optional.of(new CallException(CallException.CANCELLED, "the job sleeps")) : cancellation;
    }

    @Override
    public synchronized void giveUp() {
        cancellation = cancellation.or(
                () -> Optional.of(new CallException(CallException.ABANDONED, "the handler has given the job up")));
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        result = new CallPart(type, bytes.clone());
    }

    /** {@inheritDoc} This fake reads it at once, and keeps it in memory. */
    @Override
    public void replyWith(JobContent reply) {
        try (InputStream in = reply.stream()) {
            result = new CallPart(reply.type(), in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
