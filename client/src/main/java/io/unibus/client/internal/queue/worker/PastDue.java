package io.unibus.client.internal.queue.worker;

/** The due times with which a run tells the next one how it has ended. All have long passed. Followers take 0 for a run that was cut off. */
final class PastDue {
    /** It was idle, and has died with its program. */
    static final long DIED_IDLE = 1;

    /** It has parked, and is due at once. */
    static final long PARKED = 2;

    /** It has not got its slot back for a new step, so the next run keeps its own for a while. */
    static final long LACKED_SLOT = 3;

    /** Far more than the steps of a job, one of which each replay for a shared slot takes. */
    private static final long MAX_DISPLACEMENTS = 10_000;

    private PastDue() {}

    /** Returns the time for a job whose last runs, from one on, have all parked since another job had used their only slot. */
    static long displaced(long runs) {
        return LACKED_SLOT + Math.min(runs, MAX_DISPLACEMENTS);
    }

    /** Returns the number of runs in such a time, or else 0. */
    static long displacementsIn(long due) {
        return due > LACKED_SLOT && due <= LACKED_SLOT + MAX_DISPLACEMENTS ? due - LACKED_SLOT : 0;
    }
}
