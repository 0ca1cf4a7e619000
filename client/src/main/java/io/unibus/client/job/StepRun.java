package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.job.StepUse.Kind;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps, sleeps, spawns and waits of one run of a handler. It tells the uses of a name apart, and lets the steps that have begun finish. You need
 * it only to implement {@link IncomingJob}, or to run handlers in another process. Thread-safe.
 */
public final class StepRun {
    private static final int DELAYED_JOINS = 4;
    private static final String INVALID_VALUE = "invalid-value";

    /** The errors that no handler may catch, since a replay may not repeat them. Both the fallback and the work would then run. */
    private static final Set<String> FATAL = Set.of("child-changed", "question-changed", "invalid-question");

    private final AtomicInteger joins = new AtomicInteger();
    private final IncomingJob job;
    private final StepOrder order;
    private final StepFailures failures;

    /** Leaves the work of a step that has returned null. */
    private static final class NoValueException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** False while a test calls the steps of a fake directly, so that there is no run that could keep a failure. */
    private volatile boolean hasHandler;

    /** Creates a run that uses the job's {@code findStep} and its {@code store} methods. Call it on the handler's thread. */
    public StepRun(IncomingJob job) {
        this.job = job;
        this.order = new StepOrder(job);
        this.failures = new StepFailures(job);
    }

    /** Runs a handler, and then calls {@link #finish}. Raced waits and a changed child or question are thrown even if the handler has caught them. */
    public void run(JobHandler handler) throws Exception {
        hasHandler = true;
        try {
            handleAndFinish(handler);
        } catch (Exception e) {
            order.requireSound();
            throw failures.verdictOn(e);
        }
        order.requireSound();
    }

    private void handleAndFinish(JobHandler handler) throws Exception {
        try {
            handler.handle(job);
        } finally {
            finish();
        }
    }

    /** Implements {@link IncomingJob#step(String, Callable)}. */
    public String step(String name, Callable<String> work) throws Exception {
        return step(name, MessageType.TEXT, () -> bytesOf(work.call())).text();
    }

    /** Implements {@link IncomingJob#step(String, StepOption, Callable)}. */
    public String step(String name, StepOption option, Callable<String> work) throws Exception {
        return step(name, option, MessageType.TEXT, () -> bytesOf(work.call())).text();
    }

    /** Runs a step whose value is bytes. */
    public CallPart step(String name, MessageType type, Callable<byte[]> work) throws Exception {
        return runStep(name, /* keepsFailure= */ false, () -> new CallPart(type, work.call()));
    }

    /** Runs a step whose value is bytes, with an option. */
    public CallPart step(String name, StepOption option, MessageType type, Callable<byte[]> work) throws Exception {
        return runStep(name, option == StepOption.KEEP_FAILURE, () -> new CallPart(type, work.call()));
    }

    private static byte[] bytesOf(@Nullable String text) throws NoValueException {
        if (text == null) {
            throw new NoValueException();
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private CallPart runStep(String name, boolean keepsFailure, Callable<CallPart> work) throws Exception {
        StepUse use = order.begin(name, Kind.STEP);
        try {
            Optional<StepUse> repeated = repeatedBeside(use);
            failures.store();
            Optional<CallPart> value = replay(use, use.stored, repeated);
            if (value.isPresent()) {
                return value.get();
            }
            Optional<CallPart> failure = replay(use, StepNames.ofFailure(use.stored), repeated);
            if (failure.isPresent()) {
                throw asThrown(failures.errorOf(failure.get()), keepsFailure);
            }
            return store(use, perform(use, keepsFailure, work));
        } finally {
            order.end(use);
        }
    }

    /**
     * Returns a step of the handler's thread that is not the first of its name. A step of another thread may be inside it, and may
     * have been inside the earlier ones, which a replay has skipped without counting it.
     */
    private Optional<StepUse> repeatedBeside(StepUse use) {
        List<StepUse> beside = use.outer.isEmpty() ? order.stepsOfHandler() : List.of();
        if (!beside.isEmpty()) {
            StepLog.otherThread(job.service(), use.name, beside.get(0).name);
        }
        return beside.stream().filter(order::isRepeated).findFirst();
    }

    /** Returns what is stored under a name, and then counts the step with its inner steps. */
    private Optional<CallPart> replay(StepUse use, String stored, Optional<StepUse> repeated) {
        Optional<CallPart> found = job.findStep(stored);
        if (found.isPresent() && repeated.isPresent()) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "the step '" + use.name + "' runs on another thread during the repeated step '"
                            + repeated.get().name
                            + "', so its stored value may be that of an earlier use: give each use of both its own name");
        }
        if (found.isPresent()) {
            job.findStep(StepNames.ofInnerCounts(stored))
                    .ifPresent(note -> StepNames.parseCounts(note.text())
                            .forEach((inner, count) -> order.setCount(use, inner, count)));
            order.count(use);
        }
        return found;
    }

    private CallPart perform(StepUse use, boolean keepsFailure, Callable<CallPart> work) throws Exception {
        try {
            return inside(use.name, work);
        } catch (NoValueException e) {
            JobFailureException invalid = JobFailureException.permanent(
                    INVALID_VALUE, "the step '" + use.name + "' has returned null: return a text");
            if (!hasHandler) {
                order.threw(use);
                throw invalid;
            }
            StepLog.notStored(job.id(), use.stored, invalid);
            throw asThrown(keep(use, invalid), keepsFailure);
        } catch (Exception e) {
            if (!keepsFailure || !failures.mayKeep(e)) {
                order.threw(use);
                throw e;
            }
            order.requireSound();
            CallException kept = keep(use, e);
            failures.store();
            throw kept;
        }
    }

    /** Returns a kept failure as the class that the step documents for it. */
    private static RuntimeException asThrown(CallException kept, boolean keepsFailure) {
        return !keepsFailure && kept.code().equals(INVALID_VALUE)
                ? JobFailureException.permanent(INVALID_VALUE, String.valueOf(kept.getMessage()))
                : kept;
    }

    private CallPart store(StepUse use, CallPart value) {
        try {
            CallPart stored = failures.store(use.stored, value, order.innerCounts(use));
            order.count(use);
            return stored;
        } catch (CallException e) {
            if (!StepFailures.isRefusal(e)) {
                throw e;
            }
            StepLog.notStored(job.id(), use.stored, e);
            throw keep(use, e);
        }
    }

    private CallException keep(StepUse use, Exception thrown) {
        CallException kept = failures.add(use, thrown, order.innerCounts(use));
        order.count(use);
        return kept;
    }

    /** Runs code as a part of a running step, so that it never waits for that step. If no such step runs, it just runs the code. */
    public <T> T inside(String name, Callable<T> code) throws Exception {
        List<StepUse> outer = order.enclosingSteps();
        order.enclose(order.lineOf(name));
        try {
            return code.call();
        } finally {
            order.enclose(outer);
        }
    }

    /**
     * Passes a part to {@link IncomingJob#emitInStep}. A thread outside all steps, such as that of a callback for tokens, emits for
     * the step of the handler's thread.
     */
    public void emit(MessageType type, byte[] bytes) {
        Stream.concat(order.enclosingSteps().stream(), order.stepsOfHandler().stream())
                .findFirst()
                .ifPresentOrElse(
                        step -> job.emitInStep(step.stored, step.number, type, bytes),
                        () -> job.emitInStep("", 0, type, bytes));
    }

    /** Implements {@link IncomingJob#sleep}. */
    public void sleep(String name, Duration duration) {
        boolean unused = pause(name, Kind.SLEEP, stored -> {
            job.storeSleep(stored, duration);
            return true;
        });
    }

    /** Implements {@link IncomingJob#spawn}. */
    public ChildJob spawn(String name, JobRequest request) {
        return pause(name, Kind.SPAWN, stored -> job.storeChildren(Map.of(stored, request)))
                .get(0);
    }

    /** Implements {@link IncomingJob#spawnAll(String, List)}. */
    public List<ChildJob> spawnAll(String name, List<JobRequest> requests) {
        return pause(name, Kind.SPAWN, stored -> job.storeChildren(StepNames.numbered(stored, requests)));
    }

    /** Implements {@link IncomingJob#spawnAll(String, Map)}. */
    public List<ChildJob> spawnAll(String name, Map<String, JobRequest> requests) {
        return pause(name, Kind.SPAWN, stored -> job.storeChildren(StepNames.keyed(stored, requests)));
    }

    /** Implements {@link IncomingJob#joinOutcomes}, for the children with these names. */
    public List<ChildOutcome> join(List<String> children, Optional<Duration> timeout) {
        return children.isEmpty()
                ? List.of()
                : pause("join " + children.get(0), Kind.WAIT, stored -> job.storeJoin(stored, children, timeout));
    }

    /** Implements {@link IncomingJob#waitForSignal(SignalWait)}. */
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return pause("signal " + wait.name(), Kind.WAIT, stored -> job.storeSignalWait(stored, wait));
    }

    /** Implements {@link IncomingJob#ask}. */
    public Optional<JobAnswer> ask(JobQuestion question) {
        return pause("ask " + question.name(), Kind.QUESTION, stored -> job.storeQuestion(stored, question));
    }

    /** Runs something that may end the handler, after the steps that have begun. It gets the name to store. */
    private <T> T pause(String name, Kind kind, Function<String, T> action) {
        StepUse use = order.begin(name, kind);
        try {
            if (kind == Kind.QUESTION) {
                order.awaitTurn(use);
            }
            if (kind.isWait() && order.usesThreads() && mayBeNew(use)) {
                order.awaitSiblings();
            }
            order.close(use);
            failures.store();
            T value = action.apply(use.stored);
            order.count(use);
            return value;
        } catch (JobSleepException e) {
            if (kind.isWait()) {
                order.fellAsleep(kind);
            }
            throw e;
        } catch (JobFailureException e) {
            throw FATAL.contains(e.code()) ? order.fail(e) : e;
        } finally {
            order.end(use);
        }
    }

    /** Returns false if an earlier run has got past a wait. A join stores nothing that shows this, so only the first few count as new. */
    private boolean mayBeNew(StepUse wait) {
        return (wait.kind == Kind.WAIT && wait.name.startsWith("join "))
                ? joins.incrementAndGet() <= DELAYED_JOINS
                : job.findStep(wait.stored).isEmpty();
    }

    /** Refuses further steps, and waits up to 60 s for those that have begun. An interrupt ends the wait. A cancelled job does not wait. */
    public void finish() {
        order.finish();
    }
}
