package io.unibus.replay;

import static io.unibus.replay.Pattern.ALL;
import static io.unibus.replay.Pattern.AMPLE_TIMER;
import static io.unibus.replay.Pattern.ANY_TIMER;
import static io.unibus.replay.Pattern.APPROVAL;
import static io.unibus.replay.Pattern.CAUGHT_ERROR;
import static io.unibus.replay.Pattern.CAUGHT_RETRY_AFTER;
import static io.unibus.replay.Pattern.CLEAR_RACE;
import static io.unibus.replay.Pattern.DEADLINE;
import static io.unibus.replay.Pattern.FAILING_STEP;
import static io.unibus.replay.Pattern.FIRST;
import static io.unibus.replay.Pattern.JOIN;
import static io.unibus.replay.Pattern.KEPT_FAILURE;
import static io.unibus.replay.Pattern.LIMITED_BATCH;
import static io.unibus.replay.Pattern.LOCK;
import static io.unibus.replay.Pattern.LOCKED_TOOLS;
import static io.unibus.replay.Pattern.OPEN_TOGETHER;
import static io.unibus.replay.Pattern.OPTIONAL_STEP;
import static io.unibus.replay.Pattern.OUTER_STEP;
import static io.unibus.replay.Pattern.PAUSE;
import static io.unibus.replay.Pattern.QUESTION;
import static io.unibus.replay.Pattern.REMINDER;
import static io.unibus.replay.Pattern.SEQUENCE;
import static io.unibus.replay.Pattern.SHORT_TIMER;
import static io.unibus.replay.Pattern.SIGNAL;
import static io.unibus.replay.Pattern.SLEEP;
import static io.unibus.replay.Pattern.STEP;
import static io.unibus.replay.Pattern.STEPS_BESIDE_WAIT;
import static io.unibus.replay.Pattern.STEP_TIMEOUT;
import static io.unibus.replay.Pattern.TIMED_STEP;
import static io.unibus.replay.Pattern.TRIED_STEP;
import static io.unibus.replay.Pattern.WITHDRAWAL;

import java.util.List;
import java.util.stream.Stream;

/** The kinds of generated handlers. A pattern that a family names twice is twice as likely. */
enum Family {
    /** Branches whose races only the job's own steps and waits decide. They need only the API of 0.7.0. */
    LAW,
    /** The same with errors that are caught by their class, steps with tries of their own, and crashes at any time. */
    ERRORS,
    /** Native time-outs around the steps of an otherwise sequential handler. */
    SEQUENTIAL_TIMERS,
    /** Semaphores and ample native timers. */
    LIMITS,
    /** All of these together, and native timers in branches. A few of them cannot be replayed. */
    EVERYTHING,
    /** Those of {@link #LAW} that need only the API of 0.5.0. */
    RACES,
    /** Handlers of which many are right with 0.4.0. */
    RELEASE_0_4,
    /** Handlers of which many are right with 0.5.0. */
    RELEASE_0_5,
    /** Handlers of which most are right since 0.6.0, races included. */
    RELEASE_0_6,
    /** Those of {@link #SEQUENTIAL_TIMERS} that wait for an upgrade. */
    RELEASE_0_6_TIMERS;

    List<Pattern> patterns() {
        return switch (this) {
            case RELEASE_0_4 ->
                List.of(
                        STEP,
                        STEP,
                        STEP,
                        FAILING_STEP,
                        OPTIONAL_STEP,
                        PAUSE,
                        PAUSE,
                        SLEEP,
                        JOIN,
                        SIGNAL,
                        STEPS_BESIDE_WAIT,
                        CLEAR_RACE,
                        AMPLE_TIMER,
                        SEQUENCE,
                        SEQUENCE,
                        ALL,
                        ALL,
                        LOCK,
                        OUTER_STEP,
                        APPROVAL);
            case RELEASE_0_5 -> RELEASE_0_4.with(QUESTION, QUESTION, KEPT_FAILURE, DEADLINE);
            case RACES ->
                RELEASE_0_5.with(
                        FIRST,
                        FIRST,
                        FIRST,
                        FIRST,
                        FIRST,
                        SLEEP,
                        SIGNAL,
                        CAUGHT_RETRY_AFTER,
                        REMINDER,
                        OPEN_TOGETHER,
                        LOCKED_TOOLS);
            case LAW -> RACES.with(STEP_TIMEOUT, WITHDRAWAL);
            case ERRORS ->
                LAW.with(CAUGHT_ERROR, CAUGHT_ERROR, CAUGHT_ERROR, CAUGHT_ERROR, TRIED_STEP, TRIED_STEP, TRIED_STEP);
            case RELEASE_0_6 -> LAW.with(LIMITED_BATCH, TIMED_STEP, TIMED_STEP);
            case LIMITS ->
                List.of(
                        STEP,
                        FAILING_STEP,
                        TIMED_STEP,
                        TIMED_STEP,
                        TIMED_STEP,
                        PAUSE,
                        SLEEP,
                        SIGNAL,
                        QUESTION,
                        SEQUENCE,
                        ALL,
                        OUTER_STEP,
                        LIMITED_BATCH,
                        LIMITED_BATCH,
                        LIMITED_BATCH,
                        LIMITED_BATCH);
            case EVERYTHING ->
                ERRORS.with(
                        ANY_TIMER,
                        ANY_TIMER,
                        ANY_TIMER,
                        ANY_TIMER,
                        SHORT_TIMER,
                        SHORT_TIMER,
                        TIMED_STEP,
                        LIMITED_BATCH,
                        LIMITED_BATCH);
            case SEQUENTIAL_TIMERS, RELEASE_0_6_TIMERS ->
                List.of(STEP, SLEEP, JOIN, SIGNAL, SHORT_TIMER, SHORT_TIMER, AMPLE_TIMER, SEQUENCE);
        };
    }

    /** Returns whether each handler ends with a wait that parks, during which its worker can be upgraded. */
    boolean awaitsUpgrade() {
        return List.of(RELEASE_0_4, RELEASE_0_5, RELEASE_0_6, RELEASE_0_6_TIMERS)
                .contains(this);
    }

    /** Returns whether its handlers catch errors that they do not keep, and crash at any time. */
    boolean catchesErrors() {
        return patterns().contains(CAUGHT_ERROR);
    }

    private List<Pattern> with(Pattern... more) {
        return Stream.concat(patterns().stream(), Stream.of(more)).toList();
    }
}
