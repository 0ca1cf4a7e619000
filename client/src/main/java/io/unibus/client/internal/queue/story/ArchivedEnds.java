package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.archive.JobBlock;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.ArchiveFile;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;

/**
 * The ends of jobs between a cursor and a checkpoint, in the order of the log that no longer has them. The archive has those jobs that
 * have left the ledger, and the checkpoint has the failed ones. For one thread.
 */
final class ArchivedEnds {
    /** The reasons for which the next job may not be the next end. */
    enum Doubt {
        /** A file has been absorbed or dropped since the list was read. */
        OUTDATED,
        DAMAGED,
        RESTORED
    }

    /** A file, or the jobs of one of its blocks that have ended from a position on. */
    private record Unread(long position, ArchiveFile file, Optional<JobBlock> block) {}

    private final QueueLog log;
    private final FeedCursor after;
    private final long through;

    /** The time up to which ended jobs have expired. The marks of their deleted conversations may be gone. */
    private final long expiry;

    private final PriorityQueue<Unread> unread = new PriorityQueue<>(Comparator.comparingLong(Unread::position));
    private final NavigableSet<LedgerJob> found =
            new TreeSet<>(Comparator.comparingLong(LedgerJob::endPosition).thenComparingInt(job -> -job.laterEnds()));

    private long lostThrough;
    private boolean isBeingSaved;
    private Optional<Doubt> doubt = Optional.empty();

    private ArchivedEnds(QueueLog log, FeedCursor after, long through) {
        this.log = log;
        this.after = after;
        this.through = through;
        this.lostThrough = through;
        this.expiry =
                log.host().runtime().millis() - log.host().policy().maxAge().toMillis();
    }

    static ArchivedEnds between(QueueLog log, FeedCursor after, LedgerState checkpoint) {
        ArchivedEnds ends = new ArchivedEnds(log, after, checkpoint.position());
        if (log.host().hasSecondRules()) {
            var unused = log.atEnd(state -> ends.with(state.archive(), checkpoint));
        }
        checkpoint.jobs().stream().filter(job -> !job.isOpen()).forEach(ends::add);
        return ends;
    }

    private ArchivedEnds with(LedgerArchive archive, LedgerState checkpoint) {
        if (checkpoint.hasSecondRules()) {
            long gone = Math.max(archive.goneThrough(), checkpoint.archive().forgottenThrough());
            lostThrough = archive.through() < through ? through : Math.min(through, gone);
            isBeingSaved = archive.through() < through && !archive.lacksSpace();
        }
        archive.jobs().stream()
                .map(LedgerArchive.Segment::file)
                .filter(file -> matters(file.lastPosition(), file.lastEnd()))
                .forEach(file -> unread.add(new Unread(0, file, Optional.empty())));
        return this;
    }

    private boolean matters(long lastPosition, long lastEnd) {
        return lastPosition > after.toldThrough() || lastEnd > after.latestEnd();
    }

    private void add(LedgerJob job) {
        if (!after.precedes(job)) {
            doubt = job.endPosition() > 0 && job.ended() > after.latestEnd() ? Optional.of(Doubt.RESTORED) : doubt;
        } else if (job.ended() > expiry) {
            found.add(job);
        } else {
            lostThrough = Math.max(lostThrough, Math.min(through, job.endPosition()));
        }
    }

    /** Returns the last position whose ends may be missing, as far as it has read. */
    long lostThrough() {
        return lostThrough;
    }

    /** Returns whether the archive is about to get the missing ends, as after the trim of a full log. */
    boolean isBeingSaved() {
        return isBeingSaved;
    }

    /** Reads until the next job is known, or until a doubt arises. It may be repeated after a failed request. */
    Optional<Doubt> advance() {
        while (doubt.isEmpty()
                && !unread.isEmpty()
                && unread.element().position()
                        <= next().map(LedgerJob::endPosition).orElse(through)) {
            read(unread.element());
        }
        Optional<Doubt> arisen = doubt;
        doubt = Optional.empty();
        return arisen;
    }

    Optional<LedgerJob> next() {
        return found.isEmpty() || found.first().endPosition() > through ? Optional.empty() : Optional.of(found.first());
    }

    void remove(LedgerJob job) {
        found.remove(job);
    }

    private void read(Unread first) {
        SegmentReader segments = log.archive().segments();
        Optional<Runnable> taking = first.block().isEmpty()
                ? segments.blocksOf(first.file()).map(blocks -> () -> takeBlocks(first.file(), blocks))
                : segments.jobsIn(first.block().get(), BlockFilter.ANY).map(jobs -> () -> takeJobs(first, jobs));
        if (taking.isEmpty()) {
            boolean isListed = log.atEnd(state -> state.archive().files().anyMatch(first.file()::equals));
            doubt = Optional.of(isListed ? Doubt.DAMAGED : Doubt.OUTDATED);
        }
        unread.remove();
        taking.ifPresent(Runnable::run);
    }

    private void takeBlocks(ArchiveFile file, List<JobBlock> blocks) {
        blocks.stream()
                .filter(block -> matters(block.lastPosition(), block.lastEnd()))
                .forEach(block -> unread.add(new Unread(block.firstPosition(), file, Optional.of(block))));
    }

    /** Leaves the jobs beyond the next block for later, since a failed child can be days older than the others of its block. */
    private void takeJobs(Unread part, List<LedgerJob> jobs) {
        long limit = unread.isEmpty() ? through : unread.element().position();
        jobs.stream()
                .filter(job -> job.endPosition() >= part.position() && job.endPosition() <= limit)
                .forEach(this::add);
        jobs.stream()
                .mapToLong(LedgerJob::endPosition)
                .filter(position -> position > limit)
                .min()
                .ifPresent(position -> unread.add(new Unread(position, part.file(), part.block())));
    }
}
