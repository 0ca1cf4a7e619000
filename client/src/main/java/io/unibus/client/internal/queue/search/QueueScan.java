package io.unibus.client.internal.queue.search;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobScope;
import io.unibus.client.internal.queue.archive.JobBlock;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.EndedJobs;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobSearch;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;

/**
 * One search. It merges the ledger, the log and the archive by the times of their jobs, and opens a file or a block only when that may
 * hold the next job. For one thread.
 */
public final class QueueScan implements JobSearch {
    /** The ways in which a queue shows its jobs. */
    public interface JobViews {
        /** Returns whether a job is in a wanted state now, and is neither too old nor deleted. */
        boolean isShown(LedgerJob job);

        JobDetails detailsOf(LedgerJob job);

        /** Returns the time before which jobs may be missing that have not reached the queue's age. It asks a node. */
        Optional<Instant> lostUntil();
    }

    /** A file, or one of its blocks, whose jobs have ended no later than a time. */
    private record Unread(long lastEnd, ArchiveFile file, Optional<JobBlock> block) {}

    private record Match(JobPlace place, JobDetails details) {}

    private final QueueLog log;
    private final SegmentReader segments;
    private final JobFilter filter;
    private final JobViews views;
    private final NavigableMap<JobPlace, LedgerJob> found = new TreeMap<>();
    private final PriorityQueue<Unread> unread =
            new PriorityQueue<>(Comparator.comparingLong(Unread::lastEnd).reversed());

    /** The matches that the ledger had. One that ends while the log is read must not come twice. */
    private final Set<BinaryId> ofLedger = new HashSet<>();

    private boolean hasBegun;
    private boolean isAtEnd;
    private Optional<JobPlace> last;
    private Optional<Match> next = Optional.empty();
    private Optional<Instant> lostUntil = Optional.empty();
    private boolean hasMetDamage;

    public QueueScan(QueueLog log, JobScope scope, JobViews views) {
        this.log = log;
        this.segments = log.archive().segments();
        this.filter = new JobFilter(scope);
        this.views = views;
        this.last = scope.query().after().map(JobPlace::parse);
    }

    @Override
    public boolean hasNext() {
        while (next.isEmpty() && !isAtEnd) {
            if (!hasBegun) {
                begin();
            } else if (!unread.isEmpty()
                    && (found.isEmpty()
                            || unread.element().lastEnd() >= found.firstKey().time())) {
                read(unread.element());
            } else if (found.isEmpty()) {
                isAtEnd = true;
            } else {
                next = show(found.pollFirstEntry());
            }
        }
        return next.isPresent();
    }

    private void begin() {
        found.clear();
        unread.clear();
        ofLedger.clear();
        EndedJobs.Places places = log.atEnd(state -> {
            state.jobs().stream().filter(this::add).forEach(job -> ofLedger.add(job.id()));
            return log.ended().places(filter::matches);
        });
        if (filter.wantsEnded()) {
            lostUntil = views.lostUntil();
            places.recent().forEach(this::add);
            places.log().anyMatch(places.logAfter(), places.logThrough(), part -> {
                hasMetDamage |= !part.isWhole();
                part.blocks().stream().filter(filter.clues::fit).forEach(this::addAll);
                return false;
            });
            places.files().stream()
                    .filter(filter.clues::fit)
                    .forEach(file -> unread.add(new Unread(file.lastEnd(), file, Optional.empty())));
        }
        hasBegun = true;
    }

    private boolean add(LedgerJob job) {
        JobPlace place = JobPlace.of(job);
        boolean isWanted = last.map(before -> place.compareTo(before) > 0).orElse(true)
                && !ofLedger.contains(job.id())
                && filter.matches(job)
                && views.isShown(job);
        if (isWanted) {
            found.put(place, job);
        }
        return isWanted;
    }

    /** Returns false if the block is lost. */
    private boolean addAll(JobBlock block) {
        Optional<List<LedgerJob>> jobs = segments.jobsIn(block, filter.clues);
        jobs.ifPresent(all -> all.forEach(this::add));
        return jobs.isPresent();
    }

    /** Changes nothing before the node has answered, so that a failed call can be repeated. */
    private void read(Unread first) {
        Optional<List<JobBlock>> blocks = first.block().isEmpty()
                ? segments.blocksOf(first.file())
                : first.block().filter(this::addAll).map(read -> List.of());
        if (blocks.isEmpty()) {
            // A file that is no longer listed was absorbed by another while the program held this search.
            hasBegun = log.atEnd(state -> state.archive().files().anyMatch(first.file()::equals));
            hasMetDamage |= hasBegun;
        }
        unread.remove();
        blocks.orElse(List.of()).stream()
                .filter(filter.clues::fit)
                .forEach(block -> unread.add(new Unread(block.lastEnd(), first.file(), Optional.of(block))));
    }

    /** Tests the job again, since one of the ledger may have changed. */
    private Optional<Match> show(Map.Entry<JobPlace, LedgerJob> job) {
        synchronized (log.live()) {
            return Optional.of(job.getValue())
                    .filter(views::isShown)
                    .map(shown -> new Match(job.getKey(), views.detailsOf(shown)));
        }
    }

    @Override
    public JobDetails next() {
        if (!hasNext()) {
            throw new NoSuchElementException("the search has no further job");
        }
        Match match = next.orElseThrow();
        next = Optional.empty();
        last = Optional.of(match.place());
        return match.details();
    }

    @Override
    public String cursor() {
        return last.map(JobPlace::cursor).orElse("");
    }

    @Override
    public Optional<String> loss() {
        if (hasMetDamage) {
            return Optional.of(
                    "Ended jobs may be missing, since a part of the queue's log or archive is damaged or was deleted.");
        }
        long reached = isAtEnd ? filter.earliest : last.map(JobPlace::time).orElse(Long.MAX_VALUE);
        return lostUntil
                .filter(time -> time.toEpochMilli() >= reached)
                .map(time -> QueueRetention.lossOfJobs(log.host(), time));
    }
}
