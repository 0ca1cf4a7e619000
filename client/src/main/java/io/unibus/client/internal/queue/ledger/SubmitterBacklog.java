package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.ledger.LedgerTenant.Lane;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The eligible jobs of one submitter in a service. They are apart, so that a worker never passes the jobs that it does not allow. */
final class SubmitterBacklog {
    static final Comparator<LedgerJob> BY_AGE = Comparator.comparingLong(job -> job.order);
    static final Comparator<LedgerJob> BY_DUE_TIME =
            Comparator.comparingLong(LedgerJob::due).thenComparing(BY_AGE);
    static final Comparator<LedgerJob> BY_TOLERANCE =
            Comparator.<LedgerJob>comparingInt(job -> -job.tolerance).thenComparing(BY_AGE);

    private static final Comparator<LedgerJob> BY_PRIORITY =
            Comparator.<LedgerJob>comparingInt(job -> -job.terms().priority()).thenComparing(BY_AGE);
    private static final Comparator<Lane> BY_SHARE = Comparator.comparing(lane -> lane.tenant, LedgerTenant.BY_SHARE);

    /** Orders the first lanes of several submitters, which may be those of one tenant. */
    static final Comparator<Lane> BY_NEXT_JOB = BY_SHARE.thenComparing(lane -> lane.jobs.first(), BY_PRIORITY);

    final NavigableSet<LedgerJob> delayed = new TreeSet<>(BY_DUE_TIME);
    final NavigableSet<LedgerJob> suspects = new TreeSet<>(BY_TOLERANCE);

    /** The lanes of the tenants that do not rest. A lane is sorted anew when its tenant changes. */
    final NavigableSet<Lane> lanes = new TreeSet<>(BY_SHARE);

    /** The number of jobs in all its lanes. */
    int ready;

    void add(LedgerJob job, LedgerTenant tenant) {
        if (isInLane(job)) {
            ready += laneOf(job, tenant)
                            .orElseGet(() -> addLane(job, tenant))
                            .jobs
                            .add(job)
                    ? 1
                    : 0;
        } else {
            setOf(job).add(job);
        }
    }

    /** Hides a job from takes, and returns whether they saw it. */
    boolean remove(LedgerJob job, LedgerTenant tenant) {
        if (!isInLane(job)) {
            return setOf(job).remove(job);
        }
        Lane lane = laneOf(job, tenant).orElse(null);
        if (lane == null || !lane.jobs.remove(job)) {
            return false;
        }
        ready--;
        if (lane.jobs.isEmpty()) {
            lanes.remove(lane);
            tenant.lanes.remove(lane);
        }
        return true;
    }

    boolean contains(LedgerJob job, LedgerTenant tenant) {
        return isInLane(job)
                ? laneOf(job, tenant)
                        .filter(lane -> lane.jobs.contains(job) && lanes.contains(lane) == (tenant.restsUntil == 0))
                        .isPresent()
                : setOf(job).contains(job);
    }

    private static boolean isInLane(LedgerJob job) {
        return job.isReady && !job.isSuspect();
    }

    private NavigableSet<LedgerJob> setOf(LedgerJob job) {
        return job.isSuspect() ? suspects : delayed;
    }

    private static Optional<Lane> laneOf(LedgerJob job, LedgerTenant tenant) {
        for (Lane lane : tenant.lanes) {
            if (lane.submitter.equals(job.source().submitter())) {
                return Optional.of(lane);
            }
        }
        return Optional.empty();
    }

    private Lane addLane(LedgerJob job, LedgerTenant tenant) {
        Lane lane = new Lane(tenant, job.source().submitter(), lanes, new TreeSet<>(BY_PRIORITY));
        tenant.lanes.add(lane);
        if (tenant.restsUntil == 0) {
            lanes.add(lane);
        }
        return lane;
    }
}
