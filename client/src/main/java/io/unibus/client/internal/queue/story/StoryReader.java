package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.QueueCheckpoints;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.job.JobDetails;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Reads the past of a queue from its log. It observes nothing, so it costs only those who ask. Thread-safe. */
public final class StoryReader {
    private final QueueLog log;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;

    public StoryReader(QueueLog log, QueueFrameOpener frames, QueueCheckpoints checkpoints) {
        this.log = log;
        this.frames = frames;
        this.checkpoints = checkpoints;
    }

    /** Fetches a story. It adds no frame to the cache, from which that would push a worker's backlog. */
    public JobStory storyOf(JobOutline outline, int valueBytes) {
        RecordFetcher fetcher = new RecordFetcher(log.host(), frames, log.records()::inMemory, (frame, batch) -> {});
        return StoryBuilder.build(outline, JobRecords.fetch(log, fetcher, outline, valueBytes));
    }

    /** @param wanted gives the details of those jobs that the feed passes on */
    public StoryFeed feed(Function<LedgerJob, Optional<JobDetails>> wanted, Optional<String> cursor) {
        return new EndedFeed(
                log,
                frames,
                checkpoints,
                wanted,
                cursor.map(text -> FeedCursor.parse(text, log.host().epochs().room())));
    }

    /** Returns the time of the log's oldest frame or the limit of its age, whichever is later; empty if neither has dropped a job. */
    public Optional<Instant> endedSince() {
        QueueHost host = log.host();
        HistoryPage page = host.pages().at(host.pages().range().beginning() + 1);
        Instant now = host.runtime().instant();
        Instant oldest = page.frames().stream().findFirst().map(this::timeOf).orElse(now);
        Instant limit = now.minus(host.policy().maxAge());
        return oldest.isBefore(limit) ? Optional.of(limit) : Optional.of(oldest).filter(any -> page.beginning() > 0);
    }

    /** Prefers the signed time, which a restore cannot change. */
    private Instant timeOf(StoredFrame frame) {
        return frames.batchOf(frame.bytes(), log.host().runtime().nanoTime())
                .map(batch -> Instant.ofEpochMilli(batch.time()))
                .orElse(frame.storedAt());
    }
}
