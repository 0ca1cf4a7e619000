package io.unibus.client.internal.run;

import io.unibus.client.job.StepOption;
import java.time.Duration;
import java.util.Optional;

/** Counts the tries of one call of a step, and chooses the pauses between them. Times are in milliseconds. Used by one thread. */
final class StepTries {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    /** Each save takes one of the job's steps. */
    private static final int FIRST_SAVES = 5;

    /** Includes the saves of the pauses that would mislead the clock. */
    private static final int MAX_SAVES = 20;

    private final StepOption option;
    private long number = 1;
    private long saves;
    private Optional<FailedTry> lastSaved = Optional.empty();

    StepTries(StepOption option) {
        this.option = option;
    }

    boolean hasNext() {
        return number < option.maxAttempts();
    }

    /** Finds the number of the try that is about to work. A new attempt of the job has all tries again. */
    void countAfter(FailedTry last, long now, boolean followsFailedAttempt) {
        if (last.isReplayed() && followsFailedAttempt) {
            number = 1;
            saves = 0;
            return;
        }
        number = Math.max(0, last.number()) + 1;
        saves = last.saves() + (last.isReplayed() || (last.needsSave() && last.hasLongPause()) ? 1 : 0);
        if (last.isReplayed() || last.needsSave()) {
            lastSaved = Optional.of(last);
        }
        if (last.isReplayed() && saves >= FIRST_SAVES) { // only the clock tells of the later tries
            for (long due = last.until() + assumedPause(); hasNext() && due <= now; due += assumedPause()) {
                number++;
            }
        }
    }

    /** Returns the pause that a replay assumes after this try, unless the try is saved. */
    private long assumedPause() {
        return lastSaved.filter(FailedTry::isFixed).map(FailedTry::pause).orElseGet(this::backoff);
    }

    /** Takes the failure of a try that has a next one, with the pause for which its error has asked. */
    FailedTry fail(Optional<Duration> asked, long now) {
        long pause = asked.map(Duration::toMillis).orElseGet(this::backoff);
        boolean misleadsClock = pause > 2 * assumedPause() || assumedPause() > 2 * pause;
        boolean needsSave = saves < (misleadsClock ? MAX_SAVES : FIRST_SAVES);
        return new FailedTry(number, now + pause, pause, asked.isPresent(), saves, /* isReplayed= */ false, needsSave);
    }

    private long backoff() {
        long first = option.firstPause().toMillis();
        return first >= HOUR ? first : Math.min(HOUR, first << Math.min(number - 1, Integer.SIZE));
    }
}
