package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.client.internal.run.RunSteps;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The steps, sleeps, spawns and waits of one run of a handler. It tells the uses of a name apart, and lets the steps that have begun finish. The command
 * line uses it to run handlers in another process. Thread-safe.
 */
public final class StepRun {
    private final RunSteps steps;

    /**
     * Creates a run of a job that a queue has given to a handler. Call it on the handler's thread. Such a run
     * keeps its slot while it waits, and parks after a quarter of a second.
     */
    public StepRun(IncomingJob job) {
        this.steps = RunSteps.forProcess(job);
    }

    /** Runs a step whose value is bytes. */
    public CallPart step(String name, MessageType type, Callable<byte[]> work) throws Exception {
        return steps.step(name, type, work);
    }

    /** Runs a step whose value is bytes, with an option. */
    public CallPart step(String name, StepOption option, MessageType type, Callable<byte[]> work) throws Exception {
        return steps.step(name, option, type, work);
    }

    /** Runs code as a part of a running step, so that it never waits for that step. If no such step runs, it just runs the code. */
    public <T> T inside(String name, Callable<T> code) throws Exception {
        return steps.inside(name, code);
    }

    /**
     * Passes a part to {@link IncomingJob#emitInStep}. A thread outside all steps, such as that of a callback for tokens, emits for
     * the step of the handler's thread.
     */
    public void emit(MessageType type, byte[] bytes) {
        steps.emit(type, bytes);
    }

    /** Implements {@link IncomingJob#sleep}. */
    public void sleep(String name, Duration duration) {
        steps.sleep(name, duration);
    }

    /** Implements {@link IncomingJob#spawn}. */
    public ChildJob spawn(String name, JobRequest request) {
        return steps.spawn(name, request);
    }

    /** Implements {@link IncomingJob#joinOutcomes}, for the children with these names. */
    public List<ChildOutcome> join(List<String> children, Optional<Duration> timeout) {
        return steps.join(children, timeout);
    }

    /** Implements {@link IncomingJob#waitForSignal(SignalWait)}. */
    public Optional<JobSignal> waitForSignal(SignalWait wait) {
        return steps.waitForSignal(wait);
    }

    /** Implements {@link IncomingJob#ask}. */
    public Optional<JobAnswer> ask(JobQuestion question) {
        return steps.ask(question);
    }

    /** Refuses all further steps and waits, whoever catches the error, and returns the error to throw. */
    public RuntimeException fail(RuntimeException error) {
        return steps.fail(error);
    }

    /** Returns the error with which the attempt must end whatever its handler does, as when the value of a step is refused. */
    public Optional<RuntimeException> failure() {
        return steps.failure();
    }

    /**
     * Refuses further steps, and waits for those that have begun: after a failure for up to 60 s, and otherwise until they end. An
     * interrupt ends the wait. A cancelled job does not wait.
     */
    public void finish(boolean hasSucceeded) {
        steps.finish(hasSucceeded);
    }
}
