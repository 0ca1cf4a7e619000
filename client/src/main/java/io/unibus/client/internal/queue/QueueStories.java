package io.unibus.client.internal.queue;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.inspect.JobStories;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.search.QueueRetention;
import io.unibus.client.internal.queue.story.JobOutline;
import io.unibus.client.internal.queue.story.StoryReader;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobPhase;
import io.unibus.client.job.JobSearch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the jobs whose stories are asked for. Thread-safe. */
final class QueueStories implements JobStories {
    private final QueueLog log;
    private final QueueViews views;
    private final QueueSearch search;
    private final StoryReader reader;

    QueueStories(QueueLog log, QueueViews views, QueueSearch search, StoryReader reader) {
        this.log = log;
        this.views = views;
        this.search = search;
        this.reader = reader;
    }

    @Override
    public JobStory of(JobHandle handle, int valueBytes) {
        LedgerJob job = search.findCurrent(BinaryId.parse(handle.id()))
                .orElseThrow(
                        () -> new CallException(CallException.EXPIRED, "the queue no longer has job " + handle.id()));
        new DeletionMarks(log).requireShown(job);
        JobOutline outline;
        synchronized (log.live()) {
            outline = JobOutline.of(log.live().state(), job, views.detailsOf(job));
        }
        return reader.storyOf(outline.withChildren(findLeft(outline.unknownChildren())), valueBytes);
    }

    private List<LedgerJob> findLeft(Set<BinaryId> ids) {
        return ids.isEmpty()
                ? List.of()
                : log.ended().latest(BlockFilter.ANY.ids(ids), job -> ids.contains(job.id()), ids.size(), ids.size());
    }

    @Override
    public Optional<Instant> endedSince() {
        return reader.endedSince();
    }

    @Override
    public Optional<String> loss() {
        return reader.lostUntil().map(time -> QueueRetention.lossOfJobs(log.host(), time));
    }

    @Override
    public List<JobDetails> list(Set<JobPhase> phases, Optional<String> service, int limit) {
        return search.list(phases, service, limit);
    }

    @Override
    public JobSearch search(JobScope scope) {
        return search.search(scope);
    }

    @Override
    public List<JobInfo> withKey(String key) {
        return search.withKey(key);
    }

    @Override
    public StoryFeed feed(Set<JobPhase> phases, Optional<String> service, Optional<String> cursor) {
        Predicate<LedgerJob> isWanted = search.matching(phases, service).and(job -> !search.isDeleted(job));
        return reader.feed(job -> Optional.of(job).filter(isWanted).map(views::detailsOf), cursor);
    }
}
