package io.unibus.client.internal.receive;

import io.unibus.client.MessageLoss;
import java.time.Instant;
import java.util.Optional;

/**
 * Positions of a history that a cursor passes without a frame.
 *
 * @param through the last of them
 * @param anchor that of the cursor behind them
 * @param loss empty if their frames are not for this member
 * @param nextStoredAt the time of the frame that follows, if that is known
 */
record HistoryGap(
        long through, Optional<FrameAnchor> anchor, Optional<MessageLoss> loss, Optional<Instant> nextStoredAt) {
    boolean hasExpired() {
        return loss.filter(lost -> lost.cause() == MessageLoss.Cause.EXPIRED).isPresent();
    }

    HistoryGap withoutLoss() {
        return new HistoryGap(through, anchor, Optional.empty(), nextStoredAt);
    }
}
