package io.unibus.client.internal.run;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.job.ChildJob;
import io.unibus.client.job.ChildOutcome;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobAnswer;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.client.job.JobQuestion;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobSignal;
import io.unibus.client.job.SignalWait;
import io.unibus.client.job.StepOption;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The steps, spawns and waits of one run of a handler. It takes them through the {@link RunOrder}. Thread-safe. */
public final class RunSteps implements UndoRun.StepRunner {
    /** A job whose run a child process can take over. */
    public interface Provider {
        RunSteps steps();
    }

    private static final Duration PROCESS_IDLE_TIME = Duration.ofMillis(250);

    private final IncomingJob job;
    private final RunHost host;
    private final RunOrder order;
    private final StepBranches branches;
    private final StepFailures failures;
    private final StepStore store;
    private final RunWaits waits;
    private final StepWork steps;

    /** Present if the handler is replayed only for its undos. */
    private final Optional<UndoRun> undoing;

    /** False while a test calls the steps of a fake directly, so that there is no run to fail. */
    private volatile boolean hasHandler;

    private volatile Optional<RunAdvice> advice = Optional.empty();

    /** Creates a run on the handler's thread. */
    public RunSteps(IncomingJob job, RunHost host) {
        this(
                job,
                host,
                host.isUndoing()
                        ? Optional.of(new UndoRun(job, host, past -> new RunSteps(job, host, past, Optional.empty())))
                        : Optional.empty());
    }

    private RunSteps(IncomingJob job, RunHost host, Optional<UndoRun> undoing) {
        this(
                job,
                undoing.map(UndoRun::replayHost).orElse(host),
                undoing.map(UndoRun::replayHost).orElse(host)::past,
                undoing);
    }

    private RunSteps(IncomingJob job, RunHost host, Supplier<List<RunEvent>> past, Optional<UndoRun> undoing) {
        this.job = job;
        this.undoing = undoing;
        this.host = host;
        this.failures = new StepFailures(job);
        this.store = new StepStore(job, this::fail);
        this.order = new RunOrder(job, host, past);
        this.branches = new StepBranches(order, host.threads());
        this.waits = new RunWaits(host, order, branches);
        this.steps = new StepWork(job, host, order, branches, failures, store, waits, undoing);
    }

    /** Returns the run of a job for a child process. It keeps its slot while it waits, since an idle process is expensive. Interrupts cancel nothing. */
    public static RunSteps forProcess(IncomingJob job) {
        RunSteps run = ((Provider) job).steps();
        RunUndos.requireForward(job);
        run.host.keepSlot(PROCESS_IDLE_TIME);
        run.waits.failOnInterrupts();
        run.order.ignoreLateness();
        return run;
    }

    /** Runs a handler, and then calls {@link #finish}. An error that fails the run is thrown even if the handler has caught it. */
    @Override
    public void run(JobHandler handler) throws Exception {
        hasHandler = true;
        if (undoing.isPresent()) {
            undoing.get().run(same -> handleAndFinish(handler));
            return;
        }
        try {
            handleAndFinish(handler);
            order.requireSound();
        } catch (Error e) {
            prepareRetry(e);
            throw e;
        } catch (Exception e) {
            Exception verdict = failures.verdictOn(e);
            prepareRetry(verdict);
            throw verdict;
        }
    }

    private void handleAndFinish(JobHandler handler) throws Exception {
        boolean hasSucceeded = false;
        try {
            handler.handle(job);
            hasSucceeded = true;
            order.checkEnd(Optional.empty());
        } catch (RefusalLimit.EndedRunError e) {
            throw e.refusal();
        } catch (Exception | Error e) {
            order.checkEnd(Optional.of(e));
            throw e;
        } finally {
            finish(hasSucceeded);
        }
    }

    /** Prepares the next attempt. The advice on a permanent error is only logged, since a parent or a caller may compare its text. */
    private void prepareRetry(Throwable thrown) {
        Optional<RunAdvice> given = order.prepareRetry(thrown);
        order.requireSound();
        boolean isPermanent = StepFailures.isPermanent(thrown);
        given.filter(any -> isPermanent || any.isFinal()).ifPresent(any -> StepLog.advice(job, any.text()));
        advice = given.filter(any -> !isPermanent);
    }

    /** Returns what the stored error must add to the failure of the handler. */
    public Optional<RunAdvice> advice() {
        return advice;
    }

    /** Implements {@link IncomingJob#step(String, Callable)} and its variants. */
    @Override
    public <T> T step(
            String name, StepValue<T> form, Optional<StepOption> option, Optional<Duration> timeout, Callable<T> work)
            throws Exception {
        timeout.ifPresent(QueueLimits::requireDelay);
        Callable<Supplier<CallPart>> working = () -> {
            T value = work.call();
            return () -> form.write(value);
        };
        CallPart stored = steps.run(
                name,
                option.orElse(RunOperation.PLAIN),
                timeout.isEmpty()
                        ? working
                        : () -> branches.within(timeout.get(), working).orElseThrow(StepWork.TimeOutException::new));
        return store.read(name, form, stored);
    }

    /** Runs a method of the job that applies a codec. A refusal fails the run, whoever catches it. */
    public <T> T withCodec(Supplier<T> method) {
        try {
            return method.get();
        } catch (CallException | JobFailureException e) {
            throw e.getCause() instanceof MalformedException ? fail(e) : e;
        }
    }

    /** Fails the run whoever catches the error, and returns the error to throw. */
    public RuntimeException fail(RuntimeException error) {
        List<RunOperation> around = branches.enclosingSteps();
        // A thread outside all steps may work for those of the handler's thread.
        return hasHandler ? order.fail(error, around.isEmpty() ? branches.stepsOfHandler() : around) : error;
    }

    /** Returns the error that fails the whole run. */
    public Optional<RuntimeException> failure() {
        return order.failure();
    }

    /** Runs a step whose value is bytes. */
    public CallPart step(String name, MessageType type, Callable<byte[]> work) throws Exception {
        return step(name, RunOperation.PLAIN, type, work);
    }

    /** Runs a step whose value is bytes, with an option. */
    public CallPart step(String name, StepOption option, MessageType type, Callable<byte[]> work) throws Exception {
        return steps.run(name, option, () -> {
            byte[] value = work.call();
            return () -> new CallPart(type, value);
        });
    }

    /** Implements {@link IncomingJob#first}. */
    public <T> T first(String name, StepValue<T> form, List<Callable<T>> rivals) throws Exception {
        if (rivals.isEmpty()) {
            throw new MalformedException("branches", "the race '" + name + "' could never end: give it at least one");
        }
        return step(name, form, Optional.empty(), Optional.empty(), () -> branches.first(rivals));
    }

    /** Returns the step whose work has thrown an error or one of its causes. */
    @Override
    public Optional<String> stepOf(Throwable thrown) {
        return undoing.isPresent() ? undoing.get().stepOf(thrown) : failures.stepOf(thrown);
    }

    /** Runs code as a part of a running step. If no such step runs, it just runs the code. */
    public <T> T inside(String name, Callable<T> code) throws Exception {
        Optional<RunOperation> step = order.query(run -> run.open().named(name));
        return step.isPresent() ? branches.inside(step.get(), code) : code.call();
    }

    /**
     * Passes a part to {@link IncomingJob#emitInStep}. A thread outside all steps, such as that of a callback for tokens, emits for
     * the step of the handler's thread.
     */
    public void emit(MessageType type, byte[] bytes) {
        Stream.concat(branches.enclosingSteps().stream(), branches.stepsOfHandler().stream())
                .findFirst()
                .ifPresentOrElse(
                        step -> job.emitInStep(step.stored, step.number, type, bytes),
                        () -> job.emitInStep("", 0, type, bytes));
    }

    /** Implements {@link IncomingJob#sleep}. */
    public void sleep(String name, Duration duration) {
        waits.await(name, Kind.WAIT, stored -> host.sleep(stored, duration));
    }

    /** Implements {@link IncomingJob#spawn}. */
    public ChildJob spawn(String name, JobRequest request) {
        return waits.await(name, Kind.SPAWN, stored -> host.spawn(stored, Map.of(stored, request)))
                .get(0);
    }

    /** Implements {@link IncomingJob#spawnAll(String, List)}. */
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return waits.await(name, Kind.SPAWN, stored -> host.spawn(stored, StepNames.numbered(stored, requests)));
    }

    /** Implements {@link IncomingJob#spawnAll(String, Map)}. */
    public List<ChildJob> spawnAll(String name, Map<String, JobRequest> requests) {
        return waits.await(name, Kind.SPAWN, stored -> host.spawn(stored, StepNames.keyed(stored, requests)));
    }

    /**
     * Implements {@link IncomingJob#joinOutcomes}, for the children with these names. A join is named after its first child, and keeps
     * that name if a replay has them in another order.
     */
    public List<ChildOutcome> join(List<String> children, Optional<Duration> timeout) {
        if (children.isEmpty()) {
            return List.of();
        }
        String name =
                order.notedAmong(children.stream().map(child -> "join " + child).toList());
        return waits.await(name, Kind.WAIT, stored -> host.join(stored, children, timeout));
    }

    /** Implements {@link IncomingJob#waitForSignal(SignalWait)}. */
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return waits.await(StepNames.ofSignal(wait.name()), Kind.WAIT, stored -> host.signal(stored, wait));
    }

    /** Implements {@link IncomingJob#ask}. */
    public Optional<JobAnswer> ask(JobQuestion question) {
        return waits.await(
                StepNames.ofQuestion(question.name()),
                Kind.QUESTION,
                stored -> host.ask(stored, question, !order.mixesWaits()));
    }

    /** Implements {@link IncomingJob#withdraw}. */
    public boolean withdraw(String name) {
        JobFailureException error = JobFailureException.permanent(
                "question-withdrawn", "the handler has withdrawn the question '" + name + "'");
        Optional<RunOperation> question =
                order.questionNamed(StepNames.ofQuestion(name)).filter(operation -> order.cancel(operation, error));
        question.ifPresent(order::withdraw);
        return question.isPresent();
    }

    /**
     * Refuses further steps, and waits for those that have begun: after a failure for up to 60 s, and otherwise until they end. An
     * interrupt ends the wait. A cancelled job does not wait.
     */
    public void finish(boolean hasSucceeded) {
        order.finish(branches.enclosingSteps(), hasSucceeded);
    }
}
