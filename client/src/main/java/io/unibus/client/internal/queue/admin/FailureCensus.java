package io.unibus.client.internal.queue.admin;

import io.unibus.client.CallException;
import io.unibus.client.internal.inspect.ErrorNames;
import io.unibus.client.internal.inspect.FailureGroup;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.job.JobDetails.AttemptError;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the jobs whose last attempt has failed, by service and error. Call it with the ledger's monitor. */
final class FailureCensus {
    private static final Comparator<FailureGroup> LARGEST_FIRST = Comparator.comparingLong(FailureGroup::total)
            .reversed()
            .thenComparing(FailureGroup::service)
            .thenComparing(FailureGroup::error);

    private FailureCensus() {}

    static List<FailureGroup> of(Collection<LedgerJob> jobs, QueueViews views) {
        Map<List<String>, FailureGroup> groups = new HashMap<>();
        for (LedgerJob job : jobs) {
            if (isCounted(job, views)) {
                FailureGroup one = groupOf(job, views);
                groups.merge(List.of(one.service(), one.code(), one.error()), one, FailureCensus::sum);
            }
        }
        return groups.values().stream().sorted(LARGEST_FIRST).toList();
    }

    static boolean isCounted(LedgerJob job, QueueViews views) {
        return isRetrying(job) || (job.status() == LedgerJob.Status.FAILED && views.isKept(job));
    }

    /** Returns whether a job waits for another attempt. A run that ends without a failure gives its attempt back. */
    static boolean isRetrying(LedgerJob job) {
        return job.status() == LedgerJob.Status.WAITING
                && !job.isAsleep()
                && job.attempts() > (job.isUndoing() ? job.undo().attempts() : 0);
    }

    static FailureGroup groupOf(LedgerJob job, QueueViews views) {
        AttemptError last =
                views.errorsOf(job).stream().reduce((earlier, later) -> later).orElseGet(() -> unstoredErrorOf(job));
        return new FailureGroup(
                job.terms().service(),
                last.code(),
                ErrorNames.of(last.code(), last.text()),
                job.isOpen() ? 0 : 1,
                job.isOpen() ? 1 : 0,
                last.time(),
                job.id().toString());
    }

    /** Returns what is known of an error for which the queue was too full. */
    private static AttemptError unstoredErrorOf(LedgerJob job) {
        return new AttemptError(
                job.attempts(),
                Instant.ofEpochMilli(job.isOpen() ? job.submitted() : job.ended()),
                job.isOpen() ? CallException.FAILED : job.code(),
                "");
    }

    private static FailureGroup sum(FailureGroup one, FailureGroup other) {
        FailureGroup later = other.latest().isBefore(one.latest()) ? one : other;
        return new FailureGroup(
                one.service(),
                one.code(),
                one.error(),
                one.failed() + other.failed(),
                one.retrying() + other.retrying(),
                later.latest(),
                later.example());
    }
}
