package io.unibus.client.job;

import io.unibus.client.CallException;
import java.time.Duration;
import java.util.Optional;

/** The output of a job, followed from worker to worker. One thread reads it, and any thread may close it. */
public interface LiveOutput extends AutoCloseable {
    /**
     * Waits for the next part. Returns empty after the last part of a job that has ended in any way, and once this is closed.
     *
     * @throws CallException {@code deadline} when the limit has passed; the output can then still be read
     */
    Optional<OutputPart> next(Duration limit);

    /** Stops following. The job goes on. */
    @Override
    void close();
}
