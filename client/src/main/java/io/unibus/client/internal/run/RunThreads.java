package io.unibus.client.internal.run;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The clock and the threads of a run. Thread-safe. */
public interface RunThreads {
    long nanoTime();

    /** Returns the time that a handler with several threads gets to begin its next operation, before it counts as idle. */
    Duration turn();

    /** Runs a task that may block on another thread. */
    void start(Runnable task);

    /** Runs a short task after a delay. */
    void schedule(Duration delay, Runnable task);

    /** Waits for an event, and returns false if the limit comes first. It throws after an interrupt, or the end of the attempt. */
    boolean await(CompletableFuture<?> event, Duration limit);
}
