package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobSleepException;
import java.io.IOException;

/** The program behind {@code unibus serve}. Thread-safe. */
interface ServiceBackend extends AutoCloseable {
    /**
     * Does a task, and writes each piece of the reply as it arrives. An interrupt ends it.
     *
     * @throws CallException with what the caller is told; its cause, if any, is for the operator alone
     * @throws JobFailureException for a job, to say whether and when the job is tried again
     * @throws JobSleepException when the job sleeps
     * @throws BackendDownException when nothing was started
     * @throws IOException when the reply is not taken
     */
    void run(ServiceTask task, ReplyOutput reply) throws IOException, InterruptedException;

    /** Ends what is left of its tasks. */
    @Override
    default void close() {}
}
