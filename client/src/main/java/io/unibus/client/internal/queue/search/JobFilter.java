package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests jobs against a scope, except for its phases, trouble and failure, which depend on the state of the queue. Immutable. */
public final class JobFilter {
    private static final Map<JobPhase, LedgerJob.Status> ENDS = Map.of(
            JobPhase.DONE, LedgerJob.Status.DONE,
            JobPhase.FAILED, LedgerJob.Status.FAILED,
            JobPhase.CANCELLED, LedgerJob.Status.CANCELLED);

    private final JobScope scope;
    private final JobQuery query;
    private final Optional<String> idDigits;
    final BlockFilter clues;

    /** The earliest and the latest time of a job that can match. */
    final long earliest;

    private final long latest;

    public JobFilter(JobScope scope) {
        this.scope = scope;
        this.query = scope.query();
        this.idDigits = scope.idOrKey().flatMap(JobScope::idDigitsOf);
        this.earliest = query.since().map(JobFilter::millisOf).orElse(0L);
        this.latest = Math.min(
                query.until().map(time -> millisOf(time) - 1).orElse(Long.MAX_VALUE),
                query.after().map(JobPlace::parse).map(JobPlace::time).orElse(Long.MAX_VALUE));
        this.clues = cluesOf(scope).ended(earliest, latest);
    }

    private static BlockFilter cluesOf(JobScope scope) {
        BlockFilter ofQuery = cluesOf(scope.query());
        BlockFilter clues = scope.group().map(ofQuery::group).orElse(ofQuery);
        return scope.idOrKey()
                .map(text -> JobScope.idDigitsOf(text)
                        .map(digits -> clues.keyOrIdPrefix(text, digits))
                        .orElseGet(() -> clues.key(text)))
                .orElse(clues);
    }

    /** Returns the clues of a query, apart from its times. */
    public static BlockFilter cluesOf(JobQuery query) {
        BlockFilter clues = BlockFilter.ANY.states(endsOf(query));
        clues = query.service().map(clues::service).orElse(clues);
        clues = query.key().map(clues::key).orElse(clues);
        clues = query.tenant().map(clues::tenant).orElse(clues);
        for (Map.Entry<String, String> tag : query.tags().entrySet()) {
            clues = clues.tag(tag.getKey(), tag.getValue());
        }
        return query.error().isPresent() ? clues.anyError() : clues;
    }

    private static List<LedgerJob.Status> endsOf(JobQuery query) {
        return query.phases().stream()
                .flatMap(phase -> Stream.ofNullable(ENDS.get(phase)))
                .toList();
    }

    boolean wantsChildren() {
        return scope.wantsChildren();
    }

    boolean wantsEnded() {
        return !endsOf(query).isEmpty();
    }

    private static long millisOf(Instant time) {
        if (time.isAfter(Instant.ofEpochMilli(BinaryInput.LAST_TIME))) {
            return BinaryInput.LAST_TIME + 1;
        }
        return time.isBefore(Instant.EPOCH) ? 0 : time.toEpochMilli();
    }

    public boolean matches(LedgerJob job) {
        JobTerms terms = job.terms();
        long time = JobPlace.timeOf(job);
        return time >= earliest
                && time <= latest
                && (scope.wantsChildren() || job.origin().isEmpty())
                && query.service().map(terms.service()::equals).orElse(true)
                && query.key().map(key -> key.equals(terms.givenKey())).orElse(true)
                && query.tenant().map(terms.team().tenant()::equals).orElse(true)
                && terms.team().tags().entrySet().containsAll(query.tags().entrySet())
                && scope.group().map(terms.group()::equals).orElse(true)
                && scope.idOrKey().map(text -> hasIdOrKey(job, text)).orElse(true)
                && query.error().map(text -> hasError(job, text)).orElse(true);
    }

    private boolean hasIdOrKey(LedgerJob job, String text) {
        return text.equals(job.terms().givenKey())
                || idDigits.filter(digits -> job.id().toString().startsWith(digits))
                        .isPresent();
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
