package io.unibus.client.internal.queue.ledger;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Counts the keys that bind only their submitters, and that the queue cannot give up for a key of the team. */
final class GuestKeys {
    /** The done jobs with such keys that were still young at the last look, oldest first. */
    final Set<DoneJob> done = new LinkedHashSet<>();

    private int ofOtherJobs;

    static boolean isHeldBy(LedgerJob job) {
        return !job.isKeyShared && !job.terms().key().isEmpty();
    }

    void enter(LedgerJob job) {
        ofOtherJobs += isHeldBy(job) ? 1 : 0;
    }

    void leave(LedgerJob job) {
        ofOtherJobs -= isHeldBy(job) ? 1 : 0;
    }

    /** Stops counting the done jobs before the first young one. */
    void release(Predicate<DoneJob> isYoung) {
        for (Iterator<DoneJob> jobs = done.iterator(); jobs.hasNext() && !isYoung.test(jobs.next()); ) {
            jobs.remove();
        }
    }

    /** Returns the count that a {@link #release} would leave. */
    long count(Predicate<DoneJob> isYoung) {
        return ofOtherJobs
                + done.size()
                - done.stream().takeWhile(isYoung.negate()).count();
    }
}
