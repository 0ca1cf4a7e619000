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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The steps, spawns and waits of one run of a handler. It finds or stores their values when the {@link RunOrder} lets it. Thread-safe. */
public final class RunSteps {
    /** The errors that no handler may catch, since a replay may not repeat them. Both the fallback and the work would then run. */
    private static final Set<String> FATAL = Set.of("child-changed", "question-changed", "invalid-question");

    private static final Duration PROCESS_IDLE_TIME = Duration.ofMillis(250);

    private final IncomingJob job;
    private final RunHost host;
    private final RunOrder order;
    private final StepBranches branches;
    private final StepFailures failures;
    private final StepStore store;
    private final boolean interruptsCancel;

    /** Leaves the work of a step that has passed its own time-out. */
    private static final class TimeOutException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** The value of a step, or its kept failure. */
    private interface StepOutcome {
        CallPart get();
    }

    /** False while a test calls the steps of a fake directly, so that there is no run to fail. */
    private volatile boolean hasHandler;

    /** Creates a run on the handler's thread. */
    public RunSteps(IncomingJob job, RunHost host) {
        this(job, host, /* interruptsCancel= */ true);
    }

    private RunSteps(IncomingJob job, RunHost host, boolean interruptsCancel) {
        this.interruptsCancel = interruptsCancel;
        this.job = job;
        this.host = host;
        this.failures = new StepFailures(job);
        this.store = new StepStore(job, this::fail);
        this.order = new RunOrder(job, host);
        this.branches = new StepBranches(order, host.threads());
    }

    /** Returns a run for a child process. It keeps its slot while it waits, since an idle process is expensive. Interrupts cancel nothing. */
    public static RunSteps forProcess(IncomingJob job) {
        RunHost host = ((RunHost.Provider) job).host();
        host.keepSlot(PROCESS_IDLE_TIME);
        RunSteps steps = new RunSteps(job, host, /* interruptsCancel= */ false);
        steps.hasHandler = true;
        return steps;
    }

    /** Runs a handler, and then calls {@link #finish}. An error that fails the run is thrown even if the handler has caught it. */
    public void run(JobHandler handler) throws Exception {
        hasHandler = true;
        try {
            handleAndFinish(handler);
        } catch (Error e) {
            order.requireSound();
            throw e;
        } catch (Exception e) {
            order.requireSound();
            if (!job.isCancelled() && order.skipCausesOf(e)) {
                order.save(List.of());
            }
            throw failures.verdictOn(e);
        }
        order.requireSound();
    }

    private void handleAndFinish(JobHandler handler) throws Exception {
        try {
            handler.handle(job);
            if (job.attempt() == 1) {
                order.warnOfUnusedStep();
            }
        } catch (RefusalLimit.EndedRunError e) {
            throw e.refusal();
        } finally {
            finish();
        }
    }

    /** Implements {@link IncomingJob#step(String, Callable)} and its variants. */
    public <T> T step(
            String name, StepValue<T> form, Optional<StepOption> option, Optional<Duration> timeout, Callable<T> work)
            throws Exception {
        timeout.ifPresent(QueueLimits::requireDelay);
        Callable<Supplier<CallPart>> working = () -> {
            T value = work.call();
            return () -> form.write(value);
        };
        CallPart stored = runStep(
                name,
                option.isPresent(),
                timeout.isEmpty()
                        ? working
                        : () -> branches.within(timeout.get(), working).orElseThrow(TimeOutException::new));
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
        return runStep(name, /* keepsFailure= */ false, asBytes(type, work));
    }

    /** Runs a step whose value is bytes, with an option. */
    public CallPart step(String name, StepOption option, MessageType type, Callable<byte[]> work) throws Exception {
        return runStep(name, option == StepOption.KEEP_FAILURE, asBytes(type, work));
    }

    private static Callable<Supplier<CallPart>> asBytes(MessageType type, Callable<byte[]> work) {
        return () -> {
            byte[] value = work.call();
            return () -> new CallPart(type, value);
        };
    }

    /** Implements {@link IncomingJob#first}. */
    public <T> T first(String name, StepValue<T> form, List<Callable<T>> rivals) throws Exception {
        if (rivals.isEmpty()) {
            throw new MalformedException("branches", "the race '" + name + "' could never end: give it at least one");
        }
        return step(name, form, Optional.empty(), Optional.empty(), () -> branches.first(rivals));
    }

    /** Returns the step whose work has thrown an error or one of its causes. */
    public Optional<String> stepOf(Throwable thrown) {
        return failures.stepOf(thrown);
    }

    private CallPart runStep(String name, boolean keepsFailure, Callable<Supplier<CallPart>> work) throws Exception {
        RunOperation operation = order.begin(name, Kind.STEP, branches.enclosingSteps());
        operation.keepsFailure = keepsFailure;
        order.awaitTurn(operation);
        StepOutcome outcome;
        try {
            outcome = outcomeOf(operation, work);
        } catch (Exception | Error e) {
            failures.noteThrower(e, operation.stored);
            awaitTurnToThrow(operation, e);
            throw e;
        }
        order.done(operation, 0, Optional.empty());
        order.awaitTurn(operation);
        return outcome.get();
    }

    private void awaitTurnToThrow(RunOperation operation, Throwable thrown) {
        if (interruptsCancel && operation.refusal.isEmpty() && StepFailures.isInterrupt(thrown)) {
            order.cancel(
                    operation, new CallException(CallException.CANCELLED, "'" + operation.name + "' was interrupted"));
        } else {
            order.done(operation, 0, Optional.of(thrown));
            order.awaitTurn(operation);
        }
    }

    private StepOutcome outcomeOf(RunOperation operation, Callable<Supplier<CallPart>> work) throws Exception {
        Optional<RunOperation> repeated = repeatedBeside(operation);
        Optional<JobFailureException> retry = order.keptRetryOf(operation);
        if (retry.isPresent()) {
            throw retry.get();
        }
        Optional<CallPart> value = replay(operation, operation.stored, repeated);
        if (value.isPresent()) {
            return value::get;
        }
        Optional<CallPart> failure = replay(operation, StepNames.ofFailure(operation.stored), repeated);
        return failure.isPresent() ? thrown(operation, failures.errorOf(failure.get())) : perform(operation, work);
    }

    /**
     * Returns a step of the handler's thread that is not the first of its name. A step of another thread may be inside it, and may
     * have been inside the earlier ones, which a replay has skipped without counting it.
     */
    private Optional<RunOperation> repeatedBeside(RunOperation operation) {
        List<RunOperation> beside = operation.outer.isEmpty() ? branches.stepsOfHandler() : List.of();
        if (!beside.isEmpty()) {
            StepLog.otherThread(job.service(), operation.name, beside.get(0).name);
        }
        return beside.stream()
                .filter(step -> order.query(open -> open.countOf(step.name) > 0))
                .findFirst();
    }

    /** Returns what is stored under a name, and then counts the operations inside that step. */
    private Optional<CallPart> replay(RunOperation operation, String stored, Optional<RunOperation> repeated) {
        Optional<CallPart> found = store.find(stored);
        if (found.isPresent() && repeated.isPresent()) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "the step '" + operation.name + "' runs on another thread during the repeated step '"
                            + repeated.get().name
                            + "', so its stored value may be that of an earlier use: give each use of both its own name");
        }
        if (found.isPresent()) {
            store.find(StepNames.ofInnerCounts(stored)).ifPresent(note -> order.skipInner(operation, note.text()));
        }
        return found;
    }

    private StepOutcome perform(RunOperation operation, Callable<Supplier<CallPart>> work) throws Exception {
        Supplier<CallPart> value;
        try {
            value = branches.inside(operation, work);
        } catch (TimeOutException e) {
            return keep(
                    operation,
                    JobFailureException.permanent(
                            "step-timeout", "the step '" + operation.name + "' has not ended within its time-out"));
        } catch (Exception e) {
            if (!operation.keepsFailure || !failures.mayKeep(e) || operation.refusal.isPresent()) {
                throw e;
            }
            return keep(operation, e);
        }
        return store(operation, value);
    }

    /** Returns a kept failure, which is thrown as the class that the step documents for it. */
    private static StepOutcome thrown(RunOperation operation, CallException kept) {
        return () -> {
            throw !operation.keepsFailure && kept.code().equals(JsonValues.INVALID_VALUE)
                    ? JobFailureException.permanent(JsonValues.INVALID_VALUE, String.valueOf(kept.getMessage()))
                    : kept;
        };
    }

    private StepOutcome store(RunOperation operation, Supplier<CallPart> value) {
        if (operation.refusal.isPresent()) { // its work may have caught the error of an operation inside it
            throw operation.refusal.get();
        }
        int receipt = order.send();
        CallPart stored = store.store(operation, value, innerCounts(operation));
        order.stored(receipt);
        return () -> stored;
    }

    private StepOutcome keep(RunOperation operation, Exception thrown) {
        order.requireSound();
        CallPart failure = StepFailures.kept(thrown);
        int receipt = order.send();
        store.keep(operation, failure, innerCounts(operation));
        order.stored(receipt);
        return thrown(operation, failures.errorOf(failure));
    }

    private String innerCounts(RunOperation step) {
        return order.query(open -> open.innerCounts(step));
    }

    /** Runs code as a part of a running step. If no such step runs, it just runs the code. */
    public <T> T inside(String name, Callable<T> code) throws Exception {
        Optional<RunOperation> step = order.query(open -> open.named(name));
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
        await(name, Kind.WAIT, stored -> host.sleep(stored, duration));
    }

    /** Implements {@link IncomingJob#spawn}. */
    public ChildJob spawn(String name, JobRequest request) {
        return await(name, Kind.SPAWN, stored -> host.spawn(stored, Map.of(stored, request)))
                .get(0);
    }

    /** Implements {@link IncomingJob#spawnAll(String, List)}. */
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return await(name, Kind.SPAWN, stored -> host.spawn(stored, StepNames.numbered(stored, requests)));
    }

    /** Implements {@link IncomingJob#spawnAll(String, Map)}. */
    public List<ChildJob> spawnAll(String name, Map<String, JobRequest> requests) {
        return await(name, Kind.SPAWN, stored -> host.spawn(stored, StepNames.keyed(stored, requests)));
    }

    /** Implements {@link IncomingJob#joinOutcomes}, for the children with these names. */
    public List<ChildOutcome> join(List<String> children, Optional<Duration> timeout) {
        return children.isEmpty()
                ? List.of()
                : await("join " + children.get(0), Kind.WAIT, stored -> host.join(stored, children, timeout));
    }

    /** Implements {@link IncomingJob#waitForSignal(SignalWait)}. */
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return await(StepNames.ofSignal(wait.name()), Kind.WAIT, stored -> host.signal(stored, wait));
    }

    /** Implements {@link IncomingJob#ask}. */
    public Optional<JobAnswer> ask(JobQuestion question) {
        return await(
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
        question.ifPresent(operation -> order.save(List.of(operation.stored)));
        return question.isPresent();
    }

    /** Runs a wait or a spawn. The poll gets the name to store. */
    private <T> T await(String name, Kind kind, Function<String, Optional<RunHost.Ended<T>>> poll) {
        RunOperation operation = order.begin(name, kind, branches.enclosingSteps());
        Optional<RunHost.Ended<T>> ended = Optional.empty();
        order.awaitTurn(operation);
        while (ended.isEmpty()) {
            try {
                order.send();
                ended = poll.apply(operation.stored);
            } catch (RuntimeException e) {
                RuntimeException thrown =
                        e instanceof JobFailureException chosen && FATAL.contains(chosen.code()) ? order.fail(e) : e;
                awaitTurnToThrow(operation, thrown);
                throw thrown;
            }
            ended.ifPresentOrElse(
                    outcome -> order.done(operation, outcome.time(), Optional.empty()), () -> order.pending(operation));
            order.awaitTurn(operation);
        }
        return ended.get().value();
    }

    /** Refuses further steps, and waits up to 60 s for those that have begun. An interrupt ends the wait. A cancelled job does not wait. */
    public void finish() {
        order.finish(branches.enclosingSteps());
    }
}
