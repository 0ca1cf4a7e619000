package io.unibus.streams.history.stream;

import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Refuses an end of a history that lies before one which this node has seen. That gives the check of the disk time to find a cut block,
 * before a reader takes the history for whole or a writer uses a position again. Thread-safe.
 */
public final class EndGuard {
    /** After this time an earlier end counts, since a stream can also be replaced. */
    private static final long DOUBT_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int MAX_REMEMBERED = 20_000;

    private record KnownEnd(String stream, long sequence) {}

    private final LongSupplier nanoTime;

    /** Keeps past doubts too, or a reader that comes rarely would meet a new one each time. */
    private final Map<KnownEnd, Long> doubtedSince = new ConcurrentHashMap<>();

    public EndGuard(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Checks the last sequence that a leader reports.
     *
     * @param known the one that was known before the leader was asked
     * @throws StreamUnavailableException while an earlier one is in doubt
     */
    public void check(KnownDamage damage, long known, long reported) {
        if (reported >= known) {
            return;
        }
        damage.suspect();
        long now = nanoTime.getAsLong();
        if (doubtedSince.size() >= MAX_REMEMBERED) {
            doubtedSince.clear();
        }
        if (now - doubtedSince.computeIfAbsent(new KnownEnd(damage.stream(), known), first -> now) < DOUBT_NANOS) {
            throw new StreamUnavailableException(
                    "an end in " + damage.stream() + " has gone back, so its disk is being checked");
        }
    }
}
