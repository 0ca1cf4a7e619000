package io.unibus.streams.history.stream;

import io.unibus.streams.damage.StreamLoss;
import io.unibus.streams.jetstream.StreamStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The range of sequences in a history, as reported by the leader of its stream.
 *
 * @param first the oldest; {@code last + 1} if the history is empty
 * @param last the newest, even if it has expired since; 0 if nothing was ever stored
 */
public record HistoryRange(long first, long last) {
    public static final HistoryRange EMPTY = new HistoryRange(1, 0);

    public static HistoryRange of(StreamStatus stream) {
        return new HistoryRange(stream.first(), stream.last());
    }

    /**
     * Returns the first position of a history that may replace a lost one, as after a restore: the microseconds since 1970. It is
     * greater than all positions of the lost history, so clients continue after the last position they know.
     */
    public static long firstAfterLoss() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /** Returns the first position of the history that replaces one whose loss is known. */
    public static long firstAfter(StreamLoss loss) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, loss.foundAt());
    }
}
