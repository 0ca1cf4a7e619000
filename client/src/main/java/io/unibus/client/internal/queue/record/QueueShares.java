package io.unibus.client.internal.queue.record;

/**
 * The table of how far each kind of record may fill a queue, in sixteenths of its limits. What begins new work stops first, and so
 * leaves space for the work that has begun.
 */
public final class QueueShares {
    public static final int WHOLE = 16;

    // Rules of the ledger. All members must decide alike, so these never change.

    /** New jobs and new schedules. */
    public static final int FOR_JOBS = 12;

    /** Progress, errors and new values. */
    public static final int FOR_NOTES = 14;

    /** Steps, children and their results, signals, waits, and the replacement of a value or a schedule. */
    public static final int FOR_STEPS = WHOLE;

    // Advice, by which a client holds back records that the ledger would still take.

    /** Many signals to the jobs of others that do not wait for them. */
    public static final int EARLY_SIGNAL = 11;

    /** The children of any job, and their results unless these go into files. */
    public static final int ANY_FAMILY = 13;

    /** The children in the oldest family that fans out. */
    public static final int OLDEST_FAMILY = 14;

    /** A value that grows, which counts as a new one. */
    public static final int GROWING_VALUE = FOR_NOTES;

    /** The first step of a job. */
    public static final int FIRST_STEP = 14;

    /** The next child of a job in the oldest family that has no open child, and so would get no space by waiting. */
    public static final int ONLY_CHILD = 15;

    /** Each further step of a job. */
    public static final int LATER_STEP = 15;

    /** The steps of the one job of a service that is to finish first. */
    public static final int LEADER_STEP = FOR_STEPS;

    private QueueShares() {}
}
