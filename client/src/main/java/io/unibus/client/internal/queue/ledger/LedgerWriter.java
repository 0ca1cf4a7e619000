package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.queue.record.WriterId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A writer's last counted batch, and the jobs that it holds. */
public final class LedgerWriter {
    private final WriterId id;
    private final Set<LedgerJob> held = new LinkedHashSet<>();
    private final List<LedgerJob> suspects = new ArrayList<>();

    long lastBatch;
    long lastPosition;

    /** The jobs that ran side by side when it last made progress. Evictions come one by one, and must not change these. */
    int notedJobs;

    int notedSuspects;

    LedgerWriter(WriterId id) {
        this.id = id;
    }

    void hold(LedgerJob job) {
        held.add(job);
        if (job.tolerance > 0) {
            suspects.add(job);
        }
    }

    void drop(LedgerJob job) {
        held.remove(job);
        suspects.remove(job);
    }

    void noteLoad() {
        notedJobs = held.size();
        notedSuspects = suspects.size();
    }

    /** Returns whether it holds a suspect that another job's crash would fail for good. */
    boolean isReserved() {
        return suspects.stream().anyMatch(job -> job.tolerance == 1 && job.hasNoAttemptLeft());
    }

    boolean tolerates(LedgerJob suspect) {
        return suspects.size() < suspect.tolerance
                && suspects.stream().allMatch(job -> suspects.size() < job.tolerance);
    }

    /** Returns whether the suspects that it holds keep it from taking a job. */
    public boolean keepsApart(LedgerJob job) {
        return isReserved() || (job.isSuspect() && !tolerates(job));
    }

    public WriterId id() {
        return id;
    }

    public long lastBatch() {
        return lastBatch;
    }

    public Set<LedgerJob> held() {
        return Collections.unmodifiableSet(held);
    }
}
