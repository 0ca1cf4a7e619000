package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Archives the jobs that have left the ledger up to a cut, before the checkpoint of that cut is uploaded. The nodes trim the log and
 * unpin frames only by checkpoints, so they drop nothing that is not saved. Thread-safe, but only one task may save.
 */
public final class ArchiveWriter implements LedgerObserver {
    /** The time after a refusal for lack of space in which checkpoints go ahead without another try. */
    private static final long REST = Duration.ofSeconds(10).toNanos();

    private final QueueHost host;
    private final LiveLedger live;
    private final FrameCache records;
    private final LogReplay replay;
    private final SegmentUploads uploads;

    @GuardedBy("live")
    private final ArchiveTurns turns;

    @GuardedBy("live")
    private final UnsavedJobs unsaved = new UnsavedJobs();

    @GuardedBy("live")
    private long restsUntil;

    public ArchiveWriter(QueueLog log, LogReplay replay) {
        this.host = log.host();
        this.live = log.live();
        this.records = log.records();
        this.replay = replay;
        this.uploads = new SegmentUploads(
                host, live, log.writer(), log.files(), log.archive().segments());
        this.turns = new ArchiveTurns(host, live.clock(), log.writer().id());
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            unsaved.beginAfter(live.position());
            turns.beginAnew();
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            LedgerState state = live.state();
            if (!state.hasSecondRules() || !host.keepsLedger()) {
                unsaved.beginAfter(frame.position());
                turns.beginAnew();
                return;
            }
            turns.applied(frame, counted, effect, state);
            unsaved.dropThrough(state.archive().through());
            unsaved.add(
                    frame.position(), effect.left(), turns.isWorker() ? records::inMemory : any -> Optional.empty());
        }
    }

    /** Returns the time from which this client sees to the last cut; {@link LeaseClock#NEVER} if it leaves that to a worker. */
    long turn(boolean isLeaving) {
        synchronized (live) {
            return turns.turn(live.state(), isLeaving, unsaved.isHalfFull());
        }
    }

    /**
     * Archives up to a cut, and returns whether its checkpoint may be uploaded. Apart from a lack of space, each failure is thrown.
     *
     * @param trusted the node's checkpoints that do not contradict the ledger
     */
    boolean saveThrough(long cut, List<StoredCheckpoint> trusted) {
        long after;
        long inMemoryAfter;
        List<LeftJob> inMemory;
        synchronized (live) {
            if (live.state().lastCut().position() < cut) {
                return false; // the log was restored meanwhile
            }
            after = uploads.begin();
            if (!live.state().hasSecondRules() || after >= cut || live.clock().now() < restsUntil) {
                return true;
            }
            inMemoryAfter = Math.min(cut, unsaved.completeAfter());
            inMemory = unsaved.between(after, cut);
        }
        ArchiveRun run = new ArchiveRun(replay, uploads);
        run.addFromLog(after, inMemoryAfter, trusted);
        inMemory.forEach(run::add);
        run.finish(cut);
        synchronized (live) {
            SegmentUploads.Progress progress = uploads.progress();
            restsUntil =
                    progress == SegmentUploads.Progress.NO_SPACE ? live.clock().now() + REST : 0;
            return progress != SegmentUploads.Progress.OVERTAKEN
                    || live.state().archive().through() >= cut;
        }
    }
}
