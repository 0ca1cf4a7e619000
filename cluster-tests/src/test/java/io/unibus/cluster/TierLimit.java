package io.unibus.cluster;

import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;

/** The limits of waits that judge the product in the {@link FullTier}, such as those for recovery and progress during faults. */
public final class TierLimit {
    private TierLimit() {}

    /** Returns this limit in the full tier. The machine of a quicker tier may be busy, so it gets the {@link HangLimit}. */
    public static Duration ofSeconds(int seconds) {
        return FullTier.isRunning() ? Duration.ofSeconds(seconds) : HangLimit.DURATION;
    }
}
