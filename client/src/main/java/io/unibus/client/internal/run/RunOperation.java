package io.unibus.client.internal.run;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A step, spawn or wait that has begun. What can change is guarded by its {@link RunOrder}. */
final class RunOperation {
    enum Kind {
        STEP,
        SPAWN,
        /** A sleep, a join, or a wait for a signal. */
        WAIT,
        QUESTION;

        boolean isWait() {
            return this == WAIT || this == QUESTION;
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
    final Thread thread = Thread.currentThread();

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

    /** Completes when its thread may go on. */
    CompletableFuture<Boolean> turn = new CompletableFuture<>();

    /** The error that its thread gets if it was closed from outside. */
    volatile Optional<RuntimeException> refusal = Optional.empty();

    /** The outcome, if that is an error which is not stored. */
    Optional<Throwable> failure = Optional.empty();

    /** The time at which a wait ended. */
    long time;

    volatile boolean keepsFailure;
    volatile boolean hasTimeOut;

    /** True once no further operation may begin inside it. */
    boolean isSealed;

    /** True if its own work waits for the end of the run's other steps. */
    boolean endsRun;

    boolean isWithdrawn;

    RunOperation(String name, String stored, Kind kind, int number, List<RunOperation> outer) {
        this.name = name;
        this.stored = stored;
        this.kind = kind;
        this.number = number;
        this.outer = outer;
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
