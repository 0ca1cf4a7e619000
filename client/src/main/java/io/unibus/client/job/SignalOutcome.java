package io.unibus.client.job;

/** The state of a signal that a job has stored. */
public enum SignalOutcome {
    /** The job waits for this signal, and allows its sender. */
    ACCEPTED,
    /** The job does not show a wait for it yet. It counts only if a wait for its name comes and allows its sender. */
    PENDING,
    /** This member has sent the same signal before, so nothing has changed. */
    REPEATED
}
