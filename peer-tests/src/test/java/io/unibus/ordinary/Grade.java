package io.unibus.ordinary;

/** The grades of a handler, from best to worst. */
enum Grade {
    RIGHT,
    /** A job has failed or is stuck, but has had no wrong effect. */
    LOUD,
    WRONG
}
