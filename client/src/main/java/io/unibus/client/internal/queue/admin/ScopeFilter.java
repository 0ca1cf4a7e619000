package io.unibus.client.internal.queue.admin;

import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.search.JobFilter;
import io.unibus.client.internal.queue.view.QueueViews;
import java.util.function.Predicate;

/** Tests jobs against all conditions of a scope. Call it with the ledger's monitor, unless the job has left the ledger. */
public final class ScopeFilter implements Predicate<LedgerJob> {
    private final JobScope scope;
    private final JobFilter filter;
    private final LiveLedger live;
    private final QueueViews views;

    public ScopeFilter(JobScope scope, LiveLedger live, QueueViews views) {
        this.scope = scope;
        this.filter = new JobFilter(scope);
        this.live = live;
        this.views = views;
    }

    @Override
    public boolean test(LedgerJob job) {
        return filter.matches(job) && isInState(job);
    }

    /** Tests the conditions that a {@link JobFilter} leaves out. */
    public boolean isInState(LedgerJob job) {
        return scope.query().phases().contains(views.phaseOf(job))
                && views.isKept(job)
                && scope.trouble().map(trouble -> has(job, trouble)).orElse(true)
                && scope.failure().map(error -> countsUnder(job, error)).orElse(true);
    }

    /** Leaves out a failed child that has left the ledger with its parent, as the groups do. */
    private boolean countsUnder(LedgerJob job, String error) {
        synchronized (live) {
            return live.state().job(job.id()).isPresent()
                    && FailureCensus.isCounted(job, views)
                    && FailureCensus.groupOf(job, views).error().equals(error);
        }
    }

    private static boolean has(LedgerJob job, JobScope.Trouble trouble) {
        return switch (trouble) {
            case RETRYING -> FailureCensus.isRetrying(job);
            case STUCK -> job.status() == LedgerJob.Status.WAITING && job.isStuck();
            case UNDO_FAILED -> job.status() == LedgerJob.Status.FAILED && job.isUndoing();
        };
    }
}
