package io.unibus.client.job;

import io.unibus.client.CallException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A job that the history has. Thread-safe. Dropping the handle, or giving up a wait, does not affect the job. */
public interface JobHandle {
    /** Returns the id by which any member can {@link JobQueue#find} it. */
    String id();

    /** Returns its state as far as this client has read the history. */
    JobInfo info();

    /**
     * Waits for the result.
     *
     * @throws CallException {@code deadline} when the limit has passed; {@code failed} or the handler's own code; {@code
     *     abandoned} when each attempt has lost its worker; {@code expired} when the job has left the history without a result
     */
    JobResult await(Duration limit);

    /**
     * Returns the result without a limit, completed on a thread of the client that may be blocked. It fails as {@link #await}
     * does, and when the room is no longer used.
     */
    CompletableFuture<JobResult> result();
}
