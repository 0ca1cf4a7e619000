package io.unibus.client.internal.queue;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.queue.admin.ScopeFilter;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.search.JobFilter;
import io.unibus.client.internal.queue.search.QueueScan;
import io.unibus.client.internal.queue.story.StoryReader;
import io.unibus.client.internal.queue.submit.QueueHandle;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobQuery;
import io.unibus.client.job.JobSearch;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds and lists the jobs of a queue, also those that have left its ledger. Thread-safe. */
final class QueueSearch {
    private static final int MAX_WITH_KEY = 1_000;

    private record KeyScope(Endpoint submitter, String service) {}

    private final QueueLog log;
    private final LiveLedger live;
    private final QueueIdling idling;
    private final QueueViews views;
    private final StoryReader past;
    private final QueueHandle.Factory handles;

    QueueSearch(QueueLog log, QueueIdling idling, QueueViews views, StoryReader past, QueueHandle.Factory handles) {
        this.log = log;
        this.live = log.live();
        this.idling = idling;
        this.views = views;
        this.past = past;
        this.handles = handles;
    }

    Optional<JobHandle> find(String id) {
        idling.awaitStart();
        Optional<LedgerJob> job = JobScope.idDigitsOf(id)
                .flatMap(digits ->
                        digits.length() == BinaryId.DIGITS ? find(BinaryId.parse(digits)) : findByPrefix(digits));
        synchronized (live) {
            return job.filter(views::isKept).map(found -> handles.create(found, false));
        }
    }

    private Optional<LedgerJob> find(BinaryId id) {
        return log.ended().known(id).or(() -> findCurrent(id));
    }

    /** Finds a job once the ledger has all that the log has now. */
    Optional<LedgerJob> findCurrent(BinaryId id) {
        return idling.atEnd(state -> state.job(id)).or(() -> log.ended().find(id));
    }

    private Optional<LedgerJob> findByPrefix(String digits) {
        Predicate<LedgerJob> matches = job -> job.id().toString().startsWith(digits);
        List<LedgerJob> found = idling.atEnd(
                state -> state.jobs().stream().filter(matches).limit(2).toList());
        found = found.isEmpty() ? log.ended().latest(BlockFilter.ANY.idPrefix(digits), matches, 1, 2) : found;
        found = found.isEmpty() ? findByResults(digits) : found;
        if (found.size() > 1) {
            throw new ProblemException(
                    409,
                    "job-ambiguous",
                    "Both " + found.get(0).id() + " and " + found.get(1).id() + " begin with " + digits
                            + ". Give more of the id.");
        }
        return found.stream().findFirst();
    }

    private List<LedgerJob> findByResults(String digits) {
        List<BinaryId> ids = idling.atEnd(state -> state.doneJobs().stream()
                .map(DoneJob::id)
                .filter(id -> id.toString().startsWith(digits))
                .toList());
        return ids.stream()
                .flatMap(id -> log.ended().findByResult(id, Optional.empty()).stream())
                .toList();
    }

    JobSearch search(JobScope scope) {
        idling.noteUse();
        ScopeFilter filter = new ScopeFilter(scope, live, views);
        return new QueueScan(log, scope, new QueueScan.JobViews() {
            @Override
            public boolean isShown(LedgerJob job) {
                return filter.isInState(job);
            }

            @Override
            public JobDetails detailsOf(LedgerJob job) {
                return views.detailsOf(job);
            }

            @Override
            public Optional<Instant> lostUntil() {
                return past.lostUntil();
            }
        });
    }

    List<JobInfo> list() {
        return idling.atEnd(state ->
                state.jobs().stream().filter(views::isKept).map(views::infoOf).toList());
    }

    /** Returns the latest job with a key of each submitter and service. */
    List<JobInfo> withKey(String key) {
        Predicate<LedgerJob> matches =
                job -> !key.isEmpty() && job.terms().givenKey().equals(key) && views.isKept(job);
        List<JobInfo> found = new ArrayList<>(idling.atEnd(state ->
                state.jobs().stream().filter(matches).map(views::infoOf).toList()));
        Collections.reverse(found);
        log.ended()
                .latest(BlockFilter.ANY.key(key), matches, MAX_WITH_KEY, MAX_WITH_KEY)
                .forEach(job -> found.add(views.infoOf(job)));
        Map<KeyScope, JobInfo> latest = new LinkedHashMap<>();
        found.forEach(job -> latest.putIfAbsent(new KeyScope(job.submitter(), job.service()), job));
        return List.copyOf(latest.values());
    }

    /** Returns whether a job that another ledger has found is of a deleted conversation. */
    boolean isDeleted(LedgerJob job) {
        if (!DeletionMarks.canCover(job)) {
            return false;
        }
        idling.awaitStart();
        return new DeletionMarks(log).cover(job);
    }

    Predicate<LedgerJob> matching(Set<JobPhase> phases, Optional<String> service) {
        return job -> phases.contains(views.phaseOf(job))
                && service.map(job.terms().service()::equals).orElse(true);
    }

    List<JobDetails> list(Set<JobPhase> phases, Optional<String> service, int limit) {
        if (limit < 0) {
            throw new MalformedException("limit", "the limit of a list cannot be negative");
        }
        Predicate<LedgerJob> matches = matching(phases, service).and(views::isKept);
        List<JobDetails> found = new ArrayList<>(idling.atEnd(state -> state.jobs().stream()
                .filter(matches)
                .limit(limit)
                .map(views::detailsOf)
                .toList()));
        if (phases.contains(JobPhase.DONE) || phases.contains(JobPhase.CANCELLED)) {
            Set<BinaryId> listed =
                    found.stream().map(job -> BinaryId.parse(job.info().id())).collect(Collectors.toSet());
            int left = limit - found.size();
            BlockFilter clues = JobFilter.cluesOf(JobQuery.all().phases(phases));
            log.ended()
                    .latest(
                            service.map(clues::service).orElse(clues),
                            matches.and(job -> !listed.contains(job.id())),
                            left,
                            left)
                    .forEach(job -> found.add(views.detailsOf(job)));
        }
        return found;
    }
}
