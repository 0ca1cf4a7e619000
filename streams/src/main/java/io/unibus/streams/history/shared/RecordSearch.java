package io.unibus.streams.history.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.store.kv.Deadline;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds records of shared histories by bisection. It remembers where the last searches and pages have ended. Thread-safe. */
final class RecordSearch {
    private static final int MAX_HISTORIES = 1_024;
    private static final int MAX_MARKS = 16;

    private final ShardStreams streams;

    /** The marks by their origin, the least recently used history first. */
    @GuardedBy("this")
    private final Map<Long, Set<RecordMark>> known = new LinkedHashMap<>(MAX_HISTORIES, 1, true);

    RecordSearch(ShardStreams streams) {
        this.streams = streams;
    }

    /** The first record that passes a test, and an earlier one after which no message comes before it; itself if it is the oldest. */
    record Step(RecordMark before, RecordMark found) {}

    /**
     * Returns the first record between two that passes a test.
     *
     * @param test passes all records after one that it passes
     */
    Optional<RecordMark> first(
            SharedRoom room, RecordMark oldest, RecordMark head, Predicate<RecordMark> test, Deadline deadline) {
        return step(room, oldest, head, test, deadline).map(Step::found);
    }

    /** Searches as {@link #first} does. */
    Optional<Step> step(
            SharedRoom room, RecordMark oldest, RecordMark head, Predicate<RecordMark> test, Deadline deadline) {
        if (test.test(oldest) || oldest.sequence() >= head.sequence() || !test.test(head)) {
            return Optional.of(oldest).filter(test).map(mark -> new Step(mark, mark));
        }
        Bounds bounds = new Bounds(oldest, head, test);
        recall(head.origin()).forEach(mark -> bounds.narrow(mark.sequence(), mark));
        try {
            // The next record is tried first: a reader usually goes on where its last page has ended.
            for (long from = bounds.failed.sequence() + 1; bounds.isOpen(); from = bounds.middle()) {
                bounds.narrow(from, streams.next(room, from, deadline));
            }
            return Optional.of(new Step(bounds.failed, bounds.passed));
        } finally { // also after a time-out, so that the next attempt gets further
            remember(bounds.failed);
            remember(bounds.passed);
        }
    }

    private static final class Bounds {
        private final Predicate<RecordMark> test;
        private RecordMark failed;
        private RecordMark passed;

        /** The room has no record from this sequence up to the one that has passed. */
        private long end;

        Bounds(RecordMark failed, RecordMark passed, Predicate<RecordMark> test) {
            this.test = test;
            this.failed = failed;
            this.passed = passed;
            this.end = passed.sequence();
        }

        boolean isOpen() {
            return failed.sequence() + 1 < end && failed.total() < passed.totalBefore();
        }

        long middle() {
            return (failed.sequence() + end) >>> 1;
        }

        /** @param found the first record from a sequence on */
        void narrow(long from, RecordMark found) {
            if (from <= failed.sequence() || from >= end) {
                return;
            }
            if (test.test(found)) {
                passed = found;
                end = from;
            } else {
                failed = found;
            }
        }
    }

    synchronized void remember(RecordMark mark) {
        Set<RecordMark> marks = known.computeIfAbsent(mark.origin(), origin -> new LinkedHashSet<>());
        marks.remove(mark);
        marks.add(mark);
        dropEldest(marks, MAX_MARKS);
        dropEldest(known.keySet(), MAX_HISTORIES);
    }

    private static <T> void dropEldest(Set<T> entries, int most) {
        if (entries.size() > most) {
            entries.remove(entries.iterator().next());
        }
    }

    private synchronized List<RecordMark> recall(long origin) {
        return List.copyOf(known.getOrDefault(origin, Set.of()));
    }
}
