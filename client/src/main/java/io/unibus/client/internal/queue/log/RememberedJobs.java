package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Ended jobs by their ids, oldest first, within a limit of memory. The youngest stays even if it exceeds that alone, as a parent of many
 * children does, since such a job takes longest to read again. Not thread-safe.
 */
final class RememberedJobs {
    /** About 20,000 jobs without steps and errors. */
    private static final long MAX_WEIGHT = 2 << 20;

    private final Map<BinaryId, LedgerJob> jobs = new LinkedHashMap<>();
    private long weight;

    /** Adds a job, and returns the youngest of those that it has displaced. */
    Optional<LedgerJob> add(LedgerJob job) {
        weight += jobs.putIfAbsent(job.id(), job) == null ? job.wholeWeight() : 0;
        LedgerJob displaced = null;
        Iterator<LedgerJob> oldest = jobs.values().iterator();
        while (weight > MAX_WEIGHT && jobs.size() > 1) {
            displaced = oldest.next();
            oldest.remove();
            weight -= displaced.wholeWeight();
        }
        return Optional.ofNullable(displaced);
    }

    /** Returns whether jobs of that weight would displace half of all. */
    static boolean isHalf(long weight) {
        return weight > MAX_WEIGHT / 2;
    }

    Optional<LedgerJob> find(BinaryId id) {
        return Optional.ofNullable(jobs.get(id));
    }

    Collection<LedgerJob> all() {
        return jobs.values();
    }
}
