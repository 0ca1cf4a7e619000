package io.unibus.client.job;

/** The state of a job in a queue, in more detail than {@link JobInfo.State}. */
public enum JobPhase {
    /** It waits for a worker, or for an earlier job of its group. */
    WAITING,
    /** It waits for a time: its delay, a backoff or a sleep. */
    DELAYED,
    RUNNING,
    DONE,
    /** It has failed for good, or in its last attempt. It can be retried by hand. */
    FAILED,
    /** It was cancelled. {@link JobInfo} shows it as failed with the code {@code cancelled}. */
    CANCELLED
}
