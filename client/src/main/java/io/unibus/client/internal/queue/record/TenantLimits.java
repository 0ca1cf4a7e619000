package io.unibus.client.internal.queue.record;

import java.time.Duration;

/**
 * The limits that a take sets for each tenant of its service, over all workers.
 *
 * @param places the most running jobs; 0 for no limit
 */
public record TenantLimits(int places, StartLimit rate) {
    public static final TenantLimits NONE = new TenantLimits(0, StartLimit.NONE);

    public TenantLimits {
        QueueLimits.requireDelay(Duration.ofMillis(rate.period()));
    }

    /** Returns whether a tenant that holds so many places may start a job. */
    public boolean admit(int busy) {
        return places == 0 || busy < places;
    }
}
