package io.unibus.client.job;

/** Thrown by {@link IncomingJob#sleep} and by waits to end the handler. Let it pass: the job sleeps whatever the handler does after it. */
public final class JobSleepException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param awaited what the job waits for, such as "its children" */
    public JobSleepException(String awaited) {
        super("the job waits for " + awaited + ": let this exception end the handler");
    }
}
