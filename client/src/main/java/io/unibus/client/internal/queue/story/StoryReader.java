package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LogReplay;
import io.unibus.client.internal.queue.log.QueueCheckpoints;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.RecordFetcher;
import io.unibus.client.internal.queue.search.QueueRetention;
import io.unibus.client.job.JobDetails;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Reads the past of a queue from its log and its archive. It observes nothing, so it costs only those who ask. Thread-safe. */
public final class StoryReader {
    private final QueueLog log;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;
    private final LogReplay replay;

    public StoryReader(QueueLog log, QueueFrameOpener frames, QueueCheckpoints checkpoints, LogReplay replay) {
        this.log = log;
        this.frames = frames;
        this.checkpoints = checkpoints;
        this.replay = replay;
    }

    /** Fetches a story. It adds no frame to the cache, from which that would push a worker's backlog. */
    public JobStory storyOf(JobOutline outline, int valueBytes) {
        RecordFetcher fetcher = new RecordFetcher(log.host(), frames, log.records()::inMemory, (frame, batch) -> {});
        return StoryBuilder.build(outline, JobRecords.fetch(log, Optional.of(fetcher), outline, valueBytes));
    }

    /** @param wanted gives the details of those jobs that the feed passes on */
    public StoryFeed feed(Function<LedgerJob, Optional<JobDetails>> wanted, Optional<String> cursor) {
        return new EndedFeed(
                log,
                frames,
                checkpoints,
                replay,
                wanted,
                cursor.map(text -> FeedCursor.parse(text, log.host().epochs().room())));
    }

    /** Returns the time before which ended jobs may be missing that have not reached the queue's age. */
    public Optional<Instant> lostUntil() {
        long beginning = log.host().pages().range().beginning();
        boolean lacksTrimmed = log.atEnd(state -> state.archive().through() < beginning);
        long trimmedUntil = lacksTrimmed ? replay.timeAfter(beginning).toEpochMilli() : 0;
        synchronized (log.live()) {
            return QueueRetention.withinAge(
                    log.host(),
                    Math.max(trimmedUntil, log.live().state().archive().jobsLostUntil()));
        }
    }

    /** Returns the time of a loss, or else the limit of the queue's age; empty if neither can have dropped a job. */
    public Optional<Instant> endedSince() {
        QueueHost host = log.host();
        return lostUntil().or(() -> {
            Instant oldest = host.pages().range().beginning() == 0
                    ? replay.timeAfter(0)
                    : host.epochs().storedLinks(1).get(0).content().time();
            return Optional.of(host.runtime().instant().minus(host.policy().maxAge()))
                    .filter(oldest::isBefore);
        });
    }
}
