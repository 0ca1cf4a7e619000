package io.unibus.replay;

/** The pieces from which {@link BranchGenerator} makes handlers. */
enum Pattern {
    STEP,
    /** A step that fails its attempt once. */
    FAILING_STEP,
    /** A step that always fails, and whose error is ignored. */
    OPTIONAL_STEP,
    KEPT_FAILURE,
    /** A step whose error is caught by its class, without being kept, and leads to a fallback. */
    CAUGHT_ERROR,
    /** A step with tries of its own. If they run out, a fallback follows. */
    TRIED_STEP,
    CAUGHT_RETRY_AFTER,
    STEP_TIMEOUT,
    PAUSE,
    SLEEP,
    JOIN,
    SIGNAL,
    QUESTION,
    /** A wait whose signal races its time-out. */
    DEADLINE,
    /** A question that is answered only after a sleep and a step beside it. */
    REMINDER,
    /** Two questions, each of which is answered only when the other is listed. */
    OPEN_TOGETHER,
    /** A question that loses a race or is withdrawn, and must then leave the list. */
    WITHDRAWAL,
    /** Steps beside one wait, or beside questions. */
    STEPS_BESIDE_WAIT,
    /** A race of a quick step and a slow one. */
    CLEAR_RACE,
    /** A native time-out around steps that take longer. */
    SHORT_TIMER,
    /** A native time-out around a step that never reaches it. */
    AMPLE_TIMER,
    /** The same with a time-out of a few seconds, which a replay reaches if it stalls. */
    TIMED_STEP,
    SEQUENCE,
    ALL,
    FIRST,
    LOCK,
    OUTER_STEP,
    /** Two steps side by side that take one lock. */
    LOCKED_TOOLS,
    /** Steps side by side behind a semaphore. Some are tried twice, fall back, follow a pause, or have a time-out of a few seconds. */
    LIMITED_BATCH,
    /** A wait whose signal is caused by a step beside it. */
    APPROVAL,
    /** A native time-out around anything. */
    ANY_TIMER;

    /** Returns whether it holds other patterns, as those from {@link #SEQUENCE} on do. */
    boolean nests() {
        return compareTo(SEQUENCE) >= 0;
    }
}
