package io.unibus.ordinary;

/** The ways in which jobs can differ from what their handler must give. */
enum Symptom {
    /** A replay in this tree has diverged, and was repeated at the pace of its first run. */
    PACED(Grade.RIGHT),
    ATTEMPTS(Grade.RIGHT),
    FAILS(Grade.LOUD),
    /** A replay has diverged for good. */
    STUCK(Grade.LOUD),
    /** A job has failed or is stuck in this tree, and its error lacks the expected words. */
    UNCLEAR_ERROR(Grade.LOUD),
    /** A job waits for a signal that cannot come, or has not got on within the limit for hangs. */
    HANGS(Grade.WRONG),
    RESULT(Grade.WRONG),
    /** A job has an effect too many, or has reached its end without one. */
    EFFECTS(Grade.WRONG);

    final Grade grade;

    Symptom(Grade grade) {
        this.grade = grade;
    }
}
