package io.unibus.client.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A job of a queue at one moment. Immutable. Only the library implements this interface, and it may gain default methods. */
public interface JobDetails {
    /**
     * The error of one attempt.
     *
     * @param time by the clock of the member that reported it
     */
    record AttemptError(int attempt, Instant time, String code, String text) {}

    JobInfo info();

    JobPhase phase();

    int priority();

    Optional<String> group();

    /** Returns the name of the schedule that has made this job. */
    Optional<String> schedule();

    /** Returns the time for which a delayed job waits. */
    Optional<Instant> due();

    Optional<Instant> ended();

    /** Returns whether the job was cancelled, and its handler has not stopped yet. */
    boolean isCancelling();

    /** Returns the text that a handler has reported last. */
    Optional<String> progress();

    /** Returns the names of the stored steps and sleeps, in their order. */
    List<String> steps();

    /** Returns the errors of its attempts, oldest first. A queue that is nearly full leaves new ones out. */
    List<AttemptError> errors();
}
