package io.unibus.streams.history.stream;

import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The stored messages of one room, in its own stream or in a shared one. Each method throws {@link StreamUnavailableException}
 * without an answer within its limit.
 */
public interface HistoryMessages {
    /** Returns the range that the leader of the stream reports. */
    HistoryRange range(Duration limit);

    /** Returns the positions directly before a range that may have been lost by damage, and so only look expired. */
    Optional<HistoryRange> lostBefore(HistoryRange range);

    /** Returns what is known of damage to the stream. */
    KnownDamage damage();

    /** Returns the first position from one on at which the leader has a message; empty when there is none. */
    OptionalLong nextStored(long from, Duration limit);

    /**
     * Returns messages from a position on, as any one replica has them. The newest are missing when that replica lags.
     *
     * @param count the most messages
     * @param bytes the size after which no further message is added
     */
    List<StreamRecord> batch(long from, int count, long bytes, Duration limit);
}
