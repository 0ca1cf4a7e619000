package io.unibus.client.internal.queue.worker;

/** The due times with which a run tells the next one how it has ended. All have long passed. Followers take 0 for a run that was cut off. */
final class PastDue {
    /** It was idle, and has died with its program. */
    static final long DIED_IDLE = 1;

    /** It has parked, and is due at once. */
    static final long PARKED = 2;

    /** It has not got its slot back for a new step, so the next run does not lend its own. */
    static final long LACKED_SLOT = 3;

    private PastDue() {}
}
