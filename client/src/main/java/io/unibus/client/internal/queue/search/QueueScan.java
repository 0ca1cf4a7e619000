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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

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

    /** A file, one of its blocks or a block of the log, whose jobs have ended no later than a time. */
    private record Unread(long lastEnd, Optional<ArchiveFile> file, Optional<JobBlock> block) {}

    private record Candidate(JobPlace place, LedgerJob job) implements Comparable<Candidate> {
        @Override
        public int compareTo(Candidate other) {
            return place.compareTo(other.place);
        }
    }

    private record Match(JobPlace place, JobDetails details) {}

    private final QueueLog log;
    private final SegmentReader segments;
    private final JobFilter filter;
    private final JobViews views;
    private final PriorityQueue<Unread> unread =
            new PriorityQueue<>(Comparator.comparingLong(Unread::lastEnd).reversed());

    /** The matches that the ledger had. One that ends while the log is read must not come twice. */
    private final Set<BinaryId> ofLedger = new HashSet<>();

    /** A heap, since each page of a program is a search of its own, and must not sort all later jobs. It may have a job twice. */
    private PriorityQueue<Candidate> found = new PriorityQueue<>();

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
                            || unread.element().lastEnd()
                                    >= found.element().place().time())) {
                read(unread.element());
            } else if (found.isEmpty()) {
                isAtEnd = true;
            } else {
                next = show(found.remove());
            }
        }
        return next.isPresent();
    }

    private void begin() {
        List<Candidate> first = new ArrayList<>();
        unread.clear();
        ofLedger.clear();
        EndedJobs.Places places = log.atEnd(state -> {
            addWanted(state.jobs(), first);
            first.forEach(one -> ofLedger.add(one.job().id()));
            return log.ended().places(filter::matches);
        });
        if (filter.wantsEnded()) {
            lostUntil = views.lostUntil();
            addWanted(places.recent(), first);
            places.log().anyMatch(places.logAfter(), places.logThrough(), part -> {
                hasMetDamage |= !part.isWhole();
                addUnread(Optional.empty(), part.blocks());
                return false;
            });
            places.files().stream()
                    .filter(filter.clues::fit)
                    .forEach(file -> unread.add(new Unread(file.lastEnd(), Optional.of(file), Optional.empty())));
        }
        found = new PriorityQueue<>(first);
        hasBegun = true;
    }

    private void addWanted(Collection<LedgerJob> jobs, Collection<Candidate> candidates) {
        for (LedgerJob job : jobs) {
            JobPlace place = JobPlace.of(job);
            if (isAhead(place) && filter.matches(job) && !ofLedger.contains(job.id()) && views.isShown(job)) {
                candidates.add(new Candidate(place, job));
            }
        }
    }

    private boolean isAhead(JobPlace place) {
        return last.isEmpty() || place.compareTo(last.get()) > 0;
    }

    private void addUnread(Optional<ArchiveFile> file, List<JobBlock> blocks) {
        blocks.stream()
                .filter(filter.clues::fit)
                .forEach(block -> unread.add(new Unread(block.lastEnd(), file, Optional.of(block))));
    }

    /** Returns false if the block is lost. */
    private boolean addAll(JobBlock block) {
        Optional<List<LedgerJob>> jobs =
                filter.wantsChildren() ? segments.jobsIn(block, filter.clues) : segments.rootsIn(block, filter.clues);
        jobs.ifPresent(all -> addWanted(all, found));
        return jobs.isPresent();
    }

    /** Changes nothing before the node has answered, so that a failed call can be repeated. */
    private void read(Unread first) {
        Optional<List<JobBlock>> blocks = first.block().isEmpty()
                ? first.file().flatMap(segments::blocksOf)
                : first.block().filter(this::addAll).map(read -> List.of());
        if (blocks.isEmpty() && first.file().isPresent()) {
            // A file that is no longer listed was absorbed by another while the program held this search.
            hasBegun = log.atEnd(
                    state -> state.archive().files().anyMatch(first.file().get()::equals));
            hasMetDamage |= hasBegun;
        }
        unread.remove();
        addUnread(first.file(), blocks.orElse(List.of()));
    }

    /** Tests the job again, since it may have come already, and one of the ledger may have changed. */
    private Optional<Match> show(Candidate candidate) {
        synchronized (log.live()) {
            return isAhead(candidate.place()) && views.isShown(candidate.job())
                    ? Optional.of(new Match(candidate.place(), views.detailsOf(candidate.job())))
                    : Optional.empty();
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
