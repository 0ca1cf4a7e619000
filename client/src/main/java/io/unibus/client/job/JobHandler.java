package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.client.ClientListener;

/** The code that does a job. It runs on a thread of its own for each attempt, may block, and may make calls or submit jobs. */
@FunctionalInterface
public interface JobHandler {
    /**
     * Called when an attempt of a job starts. The job is done when this returns. When this throws, the queue tries the job again
     * after a backoff. The thread is interrupted when the attempt {@linkplain
     * IncomingJob#isCancelled is cancelled}; the outcome of such an attempt does not count.
     *
     * @throws JobFailureException to fail for good, or to say when to try again
     * @throws CallException to give the job its code and text
     * @throws Exception to give the job {@code failed} and the exception's class; the exception itself goes to {@link
     *     ClientListener#onHandlerFailed}
     */
    void handle(IncomingJob job) throws Exception;
}
