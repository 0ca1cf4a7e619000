package io.unibus.streams.keeper;

import io.unibus.store.kv.Deadline;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Counts how often each chore of a keeper has failed in a row, and decides what the log says about it. Thread-safe. */
final class ChoreFailures {
    /** Fewer failures in a row are usual during an election, or when a room has just been deleted. */
    private static final int FAILURES_TO_WARN = 3;

    /** A chore that is not tried again for this long no longer counts as failing: its room may be gone. */
    static final Duration RECENT = Duration.ofMinutes(2);

    /** The count lasts longer, since many failing chores take long to get their turn. */
    private static final Duration REMEMBERED = Duration.ofHours(1);

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<Chore, Streak> streaks = new ConcurrentHashMap<>();

    private record Streak(long count, Deadline recent) {}

    ChoreFailures(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    void failed(Chore chore, RuntimeException failure) {
        boolean counts = failure instanceof StreamUnavailableException; // the store logs its own failures
        Streak streak = streaks.merge(
                chore,
                new Streak(counts ? 1 : 0, Deadline.in(RECENT, nanoTime)),
                (earlier, now) -> new Streak(earlier.count() + now.count(), now.recent()));
        if (counts && streak.count() == FAILURES_TO_WARN) {
            log.warn(
                    "{} cannot be {} now, trying again: {}", chore.subject(), chore.participle(), failure.getMessage());
        } else {
            log.debug("{} could not be {}: {}", chore.subject(), chore.participle(), failure.getMessage());
        }
    }

    void succeeded(Chore chore) {
        @Nullable Streak streak = streaks.remove(chore);
        if (streak != null && streak.count() >= FAILURES_TO_WARN) {
            log.info("{} can be {} again", chore.subject(), chore.participle());
        }
    }

    boolean isAnyFailing() {
        streaks.values().removeIf(streak -> streak.recent().later(REMEMBERED).hasPassed());
        return streaks.values().stream().anyMatch(streak -> !streak.recent().hasPassed());
    }
}
