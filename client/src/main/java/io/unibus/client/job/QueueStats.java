package io.unibus.client.job;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The counts of a queue at one moment. Immutable. Only the library implements these interfaces. */
public interface QueueStats {
    /** The counts of one service. The totals begin anew when it has had no job for the room's {@code max_age}. */
    interface ServiceStats {
        String service();

        long waiting();

        long delayed();

        long running();

        /** Returns how many of the waiting and delayed jobs are {@linkplain JobDetails#stuck stuck}. */
        long stuck();

        /** Returns the number of failed jobs that the queue still has. */
        long failed();

        long doneTotal();

        long failedTotal();

        long cancelledTotal();

        /** Returns the time since which the oldest waiting job is due. Jobs behind another one of their group do not count. */
        Optional<Instant> oldestWaiting();
    }

    /** Returns the services, sorted by name. */
    List<ServiceStats> services();

    /** Returns the share of the space for jobs that is used. At 1 and above, new jobs are refused as {@code queue-full}. */
    double fullness();
}
