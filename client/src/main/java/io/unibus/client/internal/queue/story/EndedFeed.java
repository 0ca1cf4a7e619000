package io.unibus.client.internal.queue.story;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.log.CachedBatches;
import io.unibus.client.internal.queue.log.EndedJobs;
import io.unibus.client.internal.queue.log.LogReplay;
import io.unibus.client.internal.queue.log.QueueCheckpoints;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.RecordFetcher;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.job.JobDetails;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Follows the ends of jobs with a ledger of its own, which skips no frame and waits for its listener. Where the log no longer has them,
 * it reads the archive.
 */
final class EndedFeed implements StoryFeed {
    private static final int KEPT_BYTES = 12 << 20;

    /** The answers in a row with a shorter log after which it counts as restored, and not the node as late. */
    private static final int MAX_LATE_ANSWERS = 50;

    /** The times that it asks again for a segment which is being saved, before it reports a gap. */
    private static final int MAX_WAITS = 20;

    private static final int ARCHIVED_PER_PAGE = 1_000;

    /** A ledger, and all that is void with it. */
    private final class Replay {
        final QueueLedger ledger;
        final CachedBatches cached = new CachedBatches(KEPT_BYTES);
        final RecordFetcher fetcher = new RecordFetcher(host, frames, cached::find, this::keep);

        /** The jobs of the last frame that the listener has yet to get. */
        final ArrayDeque<LedgerJob> untold = new ArrayDeque<>();

        /** The ends up to its checkpoint, while the cursor is before that. */
        Optional<ArchivedEnds> earlier;

        /** True if it began at a checkpoint, and no dispute was reported yet. */
        boolean mayBeDisputed;

        Replay(QueueLedger ledger) {
            this.ledger = ledger;
            this.mayBeDisputed = ledger.state().position() > 0;
            this.earlier = Optional.of(ledger.state())
                    .filter(state -> state.position() > cursor.toldThrough())
                    .map(state -> ArchivedEnds.between(log, cursor, state));
        }

        void keep(StoredFrame frame, QueueBatch batch) {
            cached.add(frame, batch, ledger.state().space());
        }

        long position() {
            return ledger.state().position();
        }
    }

    private final QueueLog log;
    private final QueueHost host;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;
    private final LogReplay past;
    private final Function<LedgerJob, Optional<JobDetails>> wanted;

    private FeedCursor cursor;
    private Optional<Replay> current = Optional.empty();

    /** True while nothing was read, so that an earlier loss is no gap. */
    private boolean isNew;

    /** True once a batch has contradicted the ledger, which may have begun at a false checkpoint. */
    private boolean beginsAtOldest;

    /** The position up to which the listener knows that ends may be missing. */
    private long toldLoss;

    private long lostPosition;
    private int lateAnswers;
    private int waits;

    /** @param wanted gives the details of those jobs that the listener gets */
    EndedFeed(
            QueueLog log,
            QueueFrameOpener frames,
            QueueCheckpoints checkpoints,
            LogReplay past,
            Function<LedgerJob, Optional<JobDetails>> wanted,
            Optional<FeedCursor> after) {
        this.log = log;
        this.host = log.host();
        this.frames = frames;
        this.checkpoints = checkpoints;
        this.past = past;
        this.wanted = wanted;
        this.cursor =
                after.orElseGet(() -> FeedCursor.atCut(0, log.host().runtime().instant()));
        this.isNew = after.isEmpty();
    }

    @Override
    public String cursor() {
        return cursor.format(host.epochs().room());
    }

    @Override
    public StoryFeed.Progress read(StoryFeed.Listener listener) {
        log.live().requireOpen();
        current.ifPresent(replay -> tell(replay, listener));
        HistoryPage range = host.pages().range();
        if (range.last() < cursor.position()) {
            return lateAnswers++ < MAX_LATE_ANSWERS ? StoryFeed.Progress.STALLED : restored(listener);
        }
        lateAnswers = 0;
        Replay replay = current.orElseGet(() -> begin(range.beginning()));
        if (current.isEmpty()
                && replay.earlier.filter(ArchivedEnds::isBeingSaved).isPresent()
                && waits++ < MAX_WAITS) {
            return StoryFeed.Progress.STALLED;
        }
        waits = 0;
        current = Optional.of(replay);
        if (replay.earlier.isPresent()) {
            return readArchive(replay, replay.earlier.get(), listener);
        }
        isNew = false;
        return replay.position() >= range.last() ? StoryFeed.Progress.AT_END : readPage(replay, listener);
    }

    /** Begins at a checkpoint from which the log reaches the cursor, or else at the next one. */
    private Replay begin(long beginning) {
        long earliest = Math.max(beginning, lostPosition);
        List<StoredCheckpoint> before = new ArrayList<>();
        List<StoredCheckpoint> after = new ArrayList<>();
        for (StoredCheckpoint listed : host.storage().checkpoints()) {
            if (listed.position() >= earliest) {
                (listed.position() <= cursor.toldThrough() ? before : after).add(listed);
            }
        }
        if (!beginsAtOldest) {
            Collections.reverse(before);
        } else if (earliest == 0) {
            before.clear();
        }
        return new Replay(checkpoints
                .firstThatOpens(before)
                .or(() -> earliest == 0 ? Optional.of(checkpoints.emptyLedger()) : checkpoints.firstThatOpens(after))
                .orElseThrow(() ->
                        new UnreachableException("no checkpoint continues the log of the queue: see `unibus check`")));
    }

    private StoryFeed.Progress readArchive(Replay replay, ArchivedEnds ends, StoryFeed.Listener listener) {
        Instant until = past.timeAfter(replay.position());
        for (int left = ARCHIVED_PER_PAGE; left > 0 && replay.earlier.isPresent(); left--) {
            ArchivedEnds.Doubt doubt = ends.advance().orElse(null);
            if (doubt == ArchivedEnds.Doubt.OUTDATED || doubt == ArchivedEnds.Doubt.RESTORED) {
                return doubt == ArchivedEnds.Doubt.OUTDATED ? dropLedger() : restored(listener);
            }
            FeedCursor before = cursor;
            toldLoss = isNew ? ends.lostThrough() : toldLoss;
            isNew = false;
            if (doubt == null && ends.next().isEmpty()) {
                cursor = FeedCursor.atCut(replay.position(), until);
                replay.earlier = Optional.empty();
            }
            if (doubt != null || ends.lostThrough() > Math.max(toldLoss, before.toldThrough())) {
                toldLoss = ends.lostThrough();
                boolean isDamaged = doubt != null || lostPosition > before.toldThrough();
                StoryFeed.GapReason reason = isDamaged ? StoryFeed.GapReason.DAMAGED : StoryFeed.GapReason.TRIMMED;
                listener.skipped(new StoryFeed.Gap(reason, before.time(), until), cursor());
            } else if (ends.next().isPresent()) {
                LedgerJob job = ends.next().get();
                Optional<JobStory> story = storyOf(job, replay, !EndedJobs.hasLeft(job));
                ends.remove(job);
                cursor = FeedCursor.after(job);
                story.ifPresent(told -> listener.ended(told, cursor()));
            }
        }
        return StoryFeed.Progress.MORE;
    }

    private StoryFeed.Progress restored(StoryFeed.Listener listener) {
        StoryFeed.Gap gap = new StoryFeed.Gap(
                StoryFeed.GapReason.RESTORED, cursor.time(), host.runtime().instant());
        cursor = FeedCursor.atCut(0, gap.since());
        isNew = true;
        lostPosition = 0;
        toldLoss = 0;
        listener.skipped(gap, cursor());
        return dropLedger();
    }

    private StoryFeed.Progress dropLedger() {
        current = Optional.empty();
        return StoryFeed.Progress.STALLED;
    }

    private StoryFeed.Progress readPage(Replay replay, StoryFeed.Listener listener) {
        long before = replay.position();
        HistoryPage page = host.pages().after(before);
        // This check follows the page, so that it also covers a restore between the two requests.
        if (host.pages().at(cursor.position()).frames().stream().anyMatch(cursor::isContradictedBy)) {
            return restored(listener);
        }
        if (page.beginning() > before) {
            return dropLedger();
        }
        long arrivedAt = host.runtime().nanoTime();
        for (StoredFrame frame : page.frames()) {
            if (frame.position() == replay.position() + 1 && !apply(replay, frame, arrivedAt, listener)) {
                return dropLedger();
            }
        }
        if (replay.position() > before) {
            return replay.position() >= page.last() ? StoryFeed.Progress.AT_END : StoryFeed.Progress.MORE;
        }
        if (page.last() > before && host.storage().isGone(before + 1)) {
            lostPosition = before + 1;
            return dropLedger();
        }
        return StoryFeed.Progress.STALLED;
    }

    /** Returns false if the frame casts doubt on the ledger. */
    private boolean apply(Replay replay, StoredFrame frame, long arrivedAt, StoryFeed.Listener listener) {
        Optional<QueueBatch> batch = frames.batchOf(frame.bytes(), arrivedAt);
        batch.ifPresent(opened -> replay.keep(frame, opened)); // while the jobs that it ends still pin their frames
        QueueLedger.FrameEffect effect = replay.ledger.apply(frame.bytes(), batch);
        boolean isDisputed = effect.admission() == QueueLedger.Admission.OTHER_STATE && replay.mayBeDisputed;
        if (isDisputed && !beginsAtOldest) {
            beginsAtOldest = true;
            return false;
        }
        if (frame.position() > cursor.toldThrough()) {
            if (isDisputed) {
                replay.mayBeDisputed = false;
                listener.skipped(
                        new StoryFeed.Gap(
                                StoryFeed.GapReason.DISPUTED,
                                cursor.time(),
                                host.runtime().instant()),
                        cursor());
            }
            effect.ended().stream()
                    .distinct()
                    .filter(job -> !job.isOpen() && cursor.precedes(job))
                    .forEach(replay.untold::add);
            cursor = FeedCursor.at(frame, replay.untold.size());
            tell(replay, listener);
        }
        if (effect.cut().isPresent()) {
            replay.cached.dropUnpinned(replay.ledger.state().space());
        }
        return true;
    }

    private void tell(Replay replay, StoryFeed.Listener listener) {
        while (!replay.untold.isEmpty()) {
            Optional<JobStory> story = storyOf(replay.untold.element(), replay, /* isInLog= */ true);
            replay.untold.remove();
            cursor = cursor.withUntold(replay.untold.size());
            story.ifPresent(told -> listener.ended(told, cursor()));
        }
    }

    private Optional<JobStory> storyOf(LedgerJob job, Replay replay, boolean isInLog) {
        Optional<RecordFetcher> fetcher = isInLog ? Optional.of(replay.fetcher) : Optional.empty();
        return wanted.apply(job)
                .map(details -> JobOutline.of(replay.ledger.state(), job, details))
                .map(outline ->
                        StoryBuilder.build(outline, JobRecords.fetch(log, fetcher, outline, Integer.MAX_VALUE)));
    }
}
