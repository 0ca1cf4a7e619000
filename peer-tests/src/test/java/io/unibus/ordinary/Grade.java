package io.unibus.ordinary;

/** How well the jobs of a handler have fared, from best to worst. */
enum Grade {
    RIGHT,
    /** A job has failed or is stuck, but has had no wrong effect. */
    LOUD,
    WRONG
}
