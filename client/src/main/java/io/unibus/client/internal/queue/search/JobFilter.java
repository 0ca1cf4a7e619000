package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.job.JobQuery;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** Tests jobs against a query, except for their phases, which depend on the clock. Immutable. */
final class JobFilter {
    private final JobQuery query;
    private final Optional<JobPlace> after;

    /** The earliest and the latest time of a job that can match. */
    final long earliest;

    final long latest;

    JobFilter(JobQuery query) {
        this.query = query;
        this.after = query.after().map(JobPlace::parse);
        this.earliest = query.since().map(JobFilter::millisOf).orElse(0L);
        this.latest = Math.min(
                query.until().map(time -> millisOf(time) - 1).orElse(Long.MAX_VALUE),
                after.map(JobPlace::time).orElse(Long.MAX_VALUE));
    }

    private static long millisOf(Instant time) {
        if (time.isAfter(Instant.ofEpochMilli(BinaryInput.LAST_TIME))) {
            return BinaryInput.LAST_TIME + 1;
        }
        return time.isBefore(Instant.EPOCH) ? 0 : time.toEpochMilli();
    }

    boolean matches(LedgerJob job) {
        JobTerms terms = job.terms();
        long time = JobPlace.timeOf(job);
        return time >= earliest
                && time <= latest
                && query.service().map(terms.service()::equals).orElse(true)
                && query.key().map(key -> key.equals(terms.givenKey())).orElse(true)
                && query.tenant().map(terms.team().tenant()::equals).orElse(true)
                && terms.team().tags().entrySet().containsAll(query.tags().entrySet())
                && query.error().map(text -> hasError(job, text)).orElse(true)
                && after.map(place -> JobPlace.of(job).compareTo(place) > 0).orElse(true);
    }

    private static boolean hasError(LedgerJob job, String text) {
        return contains(job.code(), text)
                || job.failures().stream()
                        .anyMatch(failure -> contains(failure.code(), text) || contains(failure.text(), text));
    }

    private static boolean contains(String text, String part) {
        return text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }
}
