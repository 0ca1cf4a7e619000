package io.unibus.client.internal.run;

import io.unibus.client.job.StepOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A step, spawn or wait that has begun. What can change is guarded by its {@link RunOrder}. */
final class RunOperation {
    /** The option of an operation that has none. */
    static final StepOption PLAIN = StepOption.attempts(1);

    enum Kind {
        STEP,
        SPAWN,
        /** A sleep, a join, or a wait for a signal. */
        WAIT,
        QUESTION,
        /** The wait between two tries of a step. */
        PAUSE;

        boolean isWait() {
            return this == WAIT || this == QUESTION || this == PAUSE;
        }

        /** Returns whether such an operation is a part of the call of a step. */
        boolean isWork() {
            return this == STEP || this == PAUSE;
        }
    }

    enum State {
        NEW,
        /** Its thread works or polls. */
        STARTED,
        PENDING,
        /** It has an outcome, which the handler has not got yet. */
        DONE,
        CLOSED
    }

    final String name;
    final String stored;
    final Kind kind;
    final StepOption option;
    final Thread thread = Thread.currentThread();

    /** True if neither the handler's thread has begun it, nor one that a step of that thread has started. */
    final boolean isLoose;

    /** True if it or a step around it has that option. */
    final boolean isIndependent;

    /** Tells it from every other operation in its run. */
    final int number;

    /** The steps around it, the innermost first. */
    final List<RunOperation> outer;

    /** The names that were used inside it, each with its count before that. */
    final Map<String, Integer> inner = new HashMap<>();

    /** Tells it from the other tries of its stored name. */
    String id = "";

    State state = State.NEW;

    /** The age of the run at its beginning. */
    long begunAt;

    /** True if no timer can have caused its beginning. */
    boolean isPrompt;

    /** The id of the event before its beginning, if it is loose and a timer may have caused it. */
    String lateAfter = "";

    /** True while a probe withholds its noted error. */
    boolean isDeferred;

    /** The highest number of a binding operation that has begun inside it. */
    int lastBegunInside;

    /** Completes when its thread may go on. */
    CompletableFuture<Boolean> turn = new CompletableFuture<>();

    /** The error that its thread gets if it was closed from outside. */
    volatile Optional<RuntimeException> refusal = Optional.empty();

    /** The outcome, if that is an error which the ledger does not keep. */
    Optional<Throwable> failure = Optional.empty();

    /** The outcome of a step that gets another try. In a pause, it is the try before it. */
    Optional<FailedTry> failedTry = Optional.empty();

    /** The text with which the failure of a step is noted. */
    String error = "";

    /** The fields that its replayed error lacks. */
    volatile List<String> missingFields = List.of();

    /** The time at which a wait ended. */
    long time;

    /** True if it is a step whose work runs on other threads. */
    volatile boolean hasThreads;

    volatile boolean hasTimeOut;

    /** True once no further operation may begin inside it. */
    boolean isSealed;

    /** True if its own work waits for the end of the run's other steps. */
    boolean endsRun;

    boolean isWithdrawn;

    RunOperation(
            String name,
            String stored,
            Kind kind,
            int number,
            List<RunOperation> outer,
            StepOption option,
            boolean isLoose) {
        this.name = name;
        this.stored = stored;
        this.kind = kind;
        this.number = number;
        this.outer = outer;
        this.option = option;
        this.isLoose = isLoose;
        this.isIndependent = option.isIndependent() || (!outer.isEmpty() && outer.get(0).isIndependent);
    }

    boolean binds() {
        return !kind.isWait() && !isIndependent;
    }

    boolean hasFailed() {
        return failure.isPresent() || (kind == Kind.STEP && failedTry.isPresent());
    }

    boolean isPolling() {
        return kind != Kind.STEP && state == State.STARTED;
    }

    /** Lets its thread go on in a new state. */
    void release(State next) {
        state = next;
        turn.complete(true);
    }
}
