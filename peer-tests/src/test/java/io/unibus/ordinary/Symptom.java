package io.unibus.ordinary;

/** The ways in which jobs can differ from what their handler must give. */
enum Symptom {
    /** A hold of 0.6.0 has run out of patience. */
    STALLS,
    /** A hold under today's rules has run out of patience. */
    STALLS_NOW,
    /** A job waits for a signal that cannot come, or has not got on within the limit for hangs. */
    HANGS,
    FAILS,
    /** A job has failed in this tree, and its error lacks the expected words. */
    UNCLEAR_ERROR,
    RESULT,
    EFFECTS,
    ATTEMPTS
}
