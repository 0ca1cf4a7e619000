package io.unibus.client.job;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The counts of a queue at one moment. Immutable. Only the library implements these interfaces. */
public interface QueueStats {
    /**
     * The member that has paused a service.
     *
     * @param since by that member's clock
     */
    record PauseInfo(Endpoint member, Optional<MemberName> name, Instant since) {}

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

        Optional<PauseInfo> pause();
    }

    /** The state of the archive of ended jobs, and of the memory for their keys. */
    interface Retention {
        /** Returns the used share of the archive's budget. At 1, the oldest large values go before their age, and then the oldest jobs. */
        double archiveFullness();

        /** Returns the share of the memory for keys that open and failed jobs, and those of the last day, take. At 1, new keyed jobs are refused. */
        double keyFullness();

        /** Returns the time up to which ended jobs are missing although they have not reached the queue's age. */
        Optional<Instant> jobsLostUntil();

        /** Returns the time up to which large contents, steps and results are missing in that way. */
        Optional<Instant> valuesLostUntil();

        /** Returns a sentence for each loss that has happened or is near, with the command that cures it. */
        List<String> warnings();
    }

    Retention retention();

    /** Returns the services, sorted by name. */
    List<ServiceStats> services();

    /** Returns the share of the space for jobs that is used. At 1 and above, new jobs are refused as {@code queue-full}. */
    double fullness();

    /** Returns what a queue of an earlier release lacks, and the command that upgrades it. */
    Optional<String> upgradeAdvice();
}
