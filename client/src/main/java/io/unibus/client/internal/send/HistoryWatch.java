package io.unibus.client.internal.send;

import java.util.OptionalLong;

/**
 * Follows the end of a history for a sender, by the frames that arrive. It knows up to which position no frame can be of a later
 * epoch than its own. Only behind such a frame could readers refuse one of its own. Guarded by its {@link HistorySender}.
 */
final class HistoryWatch {
    private static final long UNKNOWN = -1;

    private long newest = UNKNOWN;

    /** The end of the history at a time after which the chain was confirmed. */
    private long located = UNKNOWN;

    /** The last position whose frame was missed, or claims a later epoch. */
    private long doubtful;

    void arrived(long position, boolean claimsLaterEpoch) {
        if (claimsLaterEpoch || position > newest + 1) {
            doubtful = Math.max(doubtful, claimsLaterEpoch ? position : position - 1);
        }
        newest = Math.max(newest, position);
    }

    /**
     * Records the end of the history, after which the chain was confirmed.
     *
     * @param doubtfulBefore the value of {@link #doubtful()} before the node was asked. If the history has no such position,
     *     the bus has invented it
     */
    void located(long last, long doubtfulBefore) {
        if (doubtful == doubtfulBefore && doubtful > last) {
            doubtful = last;
            newest = last;
        }
        located = last;
        newest = Math.max(newest, last);
    }

    long doubtful() {
        return doubtful;
    }

    /** Returns the last position if no frame up to there can be of a later epoch. */
    OptionalLong certainEnd() {
        return located != UNKNOWN && doubtful <= located ? OptionalLong.of(newest) : OptionalLong.empty();
    }

    /** Returns the last position that was certain when the chain was last confirmed. */
    OptionalLong locatedEnd() {
        return located == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(located);
    }
}
