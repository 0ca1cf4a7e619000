package io.unibus.benchmarks;

import java.util.concurrent.CompletableFuture;

/** The way in which a {@link JobProbe} submits jobs to one room, and works on them. Thread-safe. */
interface JobBackend {
    /** Stores a job, and returns the event that its result has arrived. */
    CompletableFuture<?> run(byte[] content);

    /** Stores jobs in a burst, and returns when the room has them. */
    void fill(int count, byte[] content) throws Exception;

    /** Waits until this process has read the room, which has that many open jobs. */
    void awaitOpen(int count) throws InterruptedException;

    /** Works until the result is closed, as the worker with that index among so many. */
    AutoCloseable work(int slots, int index, int workers, Runnable handler);
}
