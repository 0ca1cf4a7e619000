package io.unibus.client.internal.runtime;

import io.unibus.client.ClientClosedException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The clock and the threads of one client. Tests replace it to run clients in simulated time. Thread-safe. */
public interface ClientRuntime extends InstantSource {
    /** The kinds of work, which must not wait for each other. */
    enum Work {
        /** Decodes frames and calls the program's handlers. */
        HANDLERS,
        /** Asks nodes over HTTP. */
        REQUESTS,
        /** Connects to the bus and subscribes. */
        CONNECTION,
        /** Seals and sends frames, and completes receipts. */
        SENDING,
        /** Runs the handlers of calls and jobs, which each get a thread at once, and the timers and announcements of calls. */
        CALLS
    }

    /** Returns the time of a monotonic clock in nanoseconds. */
    long nanoTime();

    /** Returns a random number from 0 to 1, for jitter. */
    double jitter();

    /** Returns why tasks are being repeated. */
    RetryCauses retries();

    /** Returns the executor for a kind of work. It discards tasks after {@link #shutDown}. */
    Executor executor(Work work);

    /** Returns whether tasks of {@link Work#CALLS} are about to begin. An estimate. */
    default boolean hasWaitingCalls() {
        return false;
    }

    /** Returns whether the current thread is the one that runs {@link Work#SENDING} for this client. */
    default boolean isSendingThread() {
        return false;
    }

    /**
     * Runs an event of the program's listener after the earlier ones, and returns false if too many wait. The event must not throw.
     *
     * @param fallback runs instead if the client ends while the event still waits
     */
    default boolean tell(Runnable event, Runnable fallback) {
        event.run();
        return true;
    }

    /** Waits until the listener has handled the events so far, unless the listener itself calls this. */
    default void awaitListener(Duration limit) {}

    default boolean isListenerThread() {
        return false;
    }

    /** Keeps the process from ending until an event. */
    default void keepProcessUntil(CompletableFuture<?> event) {}

    /** Runs a task on a thread that {@link #shutDown} does not end, so that the task may call it. */
    void runApart(Runnable task);

    /** Runs a task after a delay. The task must not block. */
    void schedule(Duration delay, Runnable task);

    /**
     * Blocks a thread of the program until a condition holds, which is checked after each {@link #signal}.
     *
     * @return false when the limit has passed first
     * @throws ClientClosedException when the thread is interrupted; its flag stays set
     */
    boolean await(BooleanSupplier condition, Duration limit);

    /** Blocks like {@link #await(BooleanSupplier, Duration)} until an event, for which no {@link #signal} is needed. */
    default boolean await(CompletableFuture<?> event, Duration limit) {
        return await(event::isDone, limit);
    }

    /** Makes the threads in {@link #await(BooleanSupplier, Duration)} check their conditions. Costs next to nothing while none waits. */
    void signal();

    /** Ends all threads, and waits at most for the limit until they have ended. */
    void shutDown(Duration limit);
}
