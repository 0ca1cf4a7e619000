package io.unibus.client.internal.receive;

import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.state.MessagePosition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The place at which a reader begins.
 *
 * @param after for {@link Kind#AFTER}
 * @param ago for {@link Kind#AGO}
 * @param savedAs the name of a saved position, which counts instead if it exists
 * @param maxAge older messages are skipped
 */
public record ReadStart(
        Kind kind, MessagePosition after, Duration ago, Optional<String> savedAs, Optional<Duration> maxAge) {
    /** The ways to specify a position. */
    public enum Kind {
        NOW,
        AFTER,
        AGO
    }

    /** Returns whether a reader without a saved position begins with the oldest frame that is left. */
    public boolean isBeginning() {
        return kind == Kind.AFTER && after.position() == 0;
    }

    /** Returns whether it needs no history. */
    boolean isLive() {
        return kind == Kind.NOW && savedAs.isEmpty();
    }

    /**
     * Returns the position after which a reader without a saved one begins. The beginning is the oldest frame that is
     * left: those before it are no loss, unless damage has taken them.
     *
     * @param now the time of the call that began the reading
     */
    public MessagePosition resolve(HistoryPages pages, HistoryPage range, Instant now) {
        return switch (kind) {
            case NOW -> MessagePosition.endOf(range.last());
            case AFTER -> isBeginning() ? MessagePosition.endOf(range.lost().before(range.beginning())) : after;
            case AGO -> MessagePosition.endOf(pages.before(now.minus(ago)));
        };
    }
}
