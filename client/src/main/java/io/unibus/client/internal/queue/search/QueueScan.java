package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobSearch;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** One search through the ledger and the log. For one thread. */
public final class QueueScan implements JobSearch {
    private final QueueLog log;
    private final Predicate<LedgerJob> matches;
    private final Function<LedgerJob, JobDetails> details;
    private final NavigableMap<JobPlace, JobDetails> found = new TreeMap<>();
    private boolean hasRead;
    private String cursor;

    /** @param isShown tests the phase of a job, and whether it is still kept */
    public QueueScan(
            QueueLog log, JobQuery query, Predicate<LedgerJob> isShown, Function<LedgerJob, JobDetails> details) {
        JobFilter filter = new JobFilter(query);
        this.log = log;
        this.matches = job -> filter.matches(job) && isShown.test(job);
        this.details = details;
        this.cursor = query.after().orElse("");
    }

    @Override
    public boolean hasNext() {
        if (!hasRead) {
            log.atEnd(state -> state.jobs().stream().filter(matches).map(this::add).toList());
            log.ended().latest(matches, Integer.MAX_VALUE, Integer.MAX_VALUE).forEach(this::add);
            hasRead = true;
        }
        return !found.isEmpty();
    }

    private LedgerJob add(LedgerJob job) {
        found.put(JobPlace.of(job), details.apply(job));
        return job;
    }

    @Override
    public JobDetails next() {
        if (!hasNext()) {
            throw new NoSuchElementException("the search has no further job");
        }
        cursor = found.firstKey().cursor();
        return found.pollFirstEntry().getValue();
    }

    @Override
    public String cursor() {
        return cursor;
    }

    @Override
    public Optional<String> loss() {
        return Optional.empty();
    }
}
