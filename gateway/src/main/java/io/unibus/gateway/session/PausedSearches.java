package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.job.JobSearch;
import io.unibus.gateway.json.JsonMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The searches that wait for the request of their next page. A new search visits each open job, so one for each page would make the
 * time of a long search quadratic. Thread-safe.
 */
public final class PausedSearches {
    private static final int MAX_KEPT = 2;

    /** Enough for a program that reads on. A person who turns a page gets a new look at the queue. */
    private static final long PATIENCE = Duration.ofSeconds(2).toNanos();

    private record Paused(JsonMap conditions, String cursor, JobSearch search, long since) {}

    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Deque<Paused> paused = new ArrayDeque<>();

    PausedSearches(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Keeps a search that the caller no longer uses. Its conditions include the room. */
    public synchronized void keep(JsonMap conditions, JobSearch search) {
        paused.addFirst(new Paused(conditions, search.cursor(), search, nanoTime.getAsLong()));
        if (paused.size() > MAX_KEPT) {
            paused.removeLast();
        }
    }

    /** Hands over the search with these conditions that stands at a cursor, if there is one. */
    public synchronized Optional<JobSearch> take(JsonMap conditions, String cursor) {
        paused.removeIf(one -> nanoTime.getAsLong() - one.since() > PATIENCE);
        Optional<Paused> found = paused.stream()
                .filter(one -> one.cursor().equals(cursor) && one.conditions().equals(conditions))
                .findFirst();
        found.ifPresent(paused::remove);
        return found.map(Paused::search);
    }
}
