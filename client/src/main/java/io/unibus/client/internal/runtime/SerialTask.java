package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A task that runs on request, never twice at once. Requests that come before it runs are served together. After a {@linkplain
 * ClientFailures#isTransient transient} failure it runs again with backoff, so it must be able to continue where it
 * failed. No thread waits meanwhile. Thread-safe.
 */
public final class SerialTask {
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(2);

    private enum State {
        IDLE,
        /** It waits for a thread, or for the end of its backoff. */
        SCHEDULED,
        RUNNING,
        /** It runs, and was requested since it began. */
        RUNNING_AND_REQUESTED
    }

    private final ClientRuntime runtime;
    private final Executor executor;
    private final Runnable attempt;
    private final Consumer<Throwable> onFailure;
    private final RetryBackoff backoff;

    @GuardedBy("this")
    private State state = State.IDLE;

    /** True if the last run has failed for now. Used only by the task. */
    private boolean isRetrying;

    /** @param onFailure receives every other failure of the task, and that of the executor */
    public SerialTask(ClientRuntime runtime, ClientRuntime.Work work, Runnable attempt, Consumer<Throwable> onFailure) {
        this.runtime = runtime;
        this.executor = runtime.executor(work);
        this.attempt = attempt;
        this.onFailure = onFailure;
        this.backoff = new RetryBackoff(LONGEST_DELAY, runtime::jitter);
    }

    /** Makes sure that a run begins after this call. Never blocks. */
    public void request() {
        synchronized (this) {
            if (state != State.IDLE) {
                state = state == State.SCHEDULED ? state : State.RUNNING_AND_REQUESTED;
                return;
            }
            state = State.SCHEDULED;
        }
        submit();
    }

    /** Tells, from within the task, that the present run serves all requests so far. That spares a change of threads. */
    synchronized void forgetRequests() {
        state = State.RUNNING;
    }

    /** Returns whether a thread is in the task. If not, the caller sees everything that the task has written. */
    public synchronized boolean isRunning() {
        return state == State.RUNNING || state == State.RUNNING_AND_REQUESTED;
    }

    private void submit() {
        try {
            executor.execute(this::run);
        } catch (RuntimeException | Error e) {
            enter(State.IDLE);
            onFailure.accept(e);
        }
    }

    private synchronized void enter(State next) {
        state = next;
    }

    private void run() {
        enter(State.RUNNING);
        if (failsForNow()) {
            enter(State.SCHEDULED);
            runtime.schedule(backoff.next(), this::submit);
        } else {
            if (isRetrying) {
                runtime.retries().forget(this);
                isRetrying = false;
            }
            backoff.reset();
            if (finish()) {
                submit();
            }
        }
        runtime.signal();
    }

    private boolean failsForNow() {
        try {
            attempt.run();
        } catch (Throwable e) {
            if (ClientFailures.isTransient(e)) {
                ClientLog.debug("trying again later: {0}", e.getMessage());
                runtime.retries().note(this, e);
                isRetrying = true;
                return true;
            }
            onFailure.accept(e);
        }
        return false;
    }

    /** Returns whether the task must run again. */
    private synchronized boolean finish() {
        state = state == State.RUNNING_AND_REQUESTED ? State.SCHEDULED : State.IDLE;
        return state == State.SCHEDULED;
    }
}
