package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.archive.JobBlock;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the jobs that have left the ledger: those that are done or cancelled, and their failed children. It remembers the latest ones,
 * reads the log for those that the archive lacks, and the archive for the rest. Thread-safe.
 */
public final class EndedJobs implements LedgerObserver {
    /**
     * The places of all such jobs at one moment. A job may be in several.
     *
     * @param recent oldest first; they are all that have left after {@code logThrough}
     * @param logAfter the position up to which the files have them
     * @param files oldest first
     */
    public record Places(
            List<LedgerJob> recent, LogParts log, long logAfter, long logThrough, List<ArchiveFile> files) {}

    private final QueueHost host;
    private final LiveLedger live;
    private final LogReplay replay;
    private final SegmentReader segments;

    /** The jobs that the ledger has ended, oldest first. */
    @GuardedBy("live")
    private RememberedJobs recent = new RememberedJobs();

    /** The older jobs that were looked up last. */
    @GuardedBy("live")
    private RememberedJobs found = new RememberedJobs();

    /** The position after which {@link #recent} is complete. */
    @GuardedBy("live")
    private long completeAfter;

    @GuardedBy("live")
    private LogParts parts;

    public EndedJobs(QueueHost host, LiveLedger live, LogReplay replay, SegmentReader segments) {
        this.host = host;
        this.live = live;
        this.replay = replay;
        this.segments = segments;
        this.parts = new LogParts(host, live, replay);
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            recent = new RememberedJobs();
            found = new RememberedJobs();
            parts = new LogParts(host, live, replay);
            completeAfter = live.position();
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            for (LedgerJob job : effect.left()) {
                Optional<LedgerJob> displaced = recent.add(job);
                if (displaced.isPresent()) {
                    completeAfter = Math.max(
                            completeAfter,
                            displaced.get().result().map(RecordRef::position).orElse(frame.position()));
                }
            }
        }
    }

    /** Returns whether a job has left the ledger for good by its own end. */
    public static boolean hasLeft(LedgerJob job) {
        return job.status() == LedgerJob.Status.DONE || job.status() == LedgerJob.Status.CANCELLED;
    }

    /** Returns a job of the ledger or a remembered one, without asking a node. */
    public Optional<LedgerJob> known(BinaryId id) {
        synchronized (live) {
            Optional<LedgerJob> ended = recent.find(id);
            Optional<LedgerJob> older = found.find(id);
            return live.state().job(id).or(() -> ended).or(() -> older);
        }
    }

    /** Remembers a job that a lookup has found, or of which a submitter has told the terms. */
    public void remember(LedgerJob job) {
        synchronized (live) {
            found.add(job);
        }
    }

    /** Finds one job, whole or by the file of its result. */
    public Optional<LedgerJob> find(BinaryId id) {
        return findWhole(id).or(() -> findByResult(id, Optional.empty()));
    }

    /**
     * Finds a job by the file of its result, which may outlast the job.
     *
     * @param terms those of the job, if a submitter has told them
     */
    public Optional<LedgerJob> findByResult(BinaryId id, Optional<JobTerms> terms) {
        Optional<DoneJob> done;
        synchronized (live) {
            done = live.state().doneJob(id);
        }
        Optional<StoredFile> file = done.flatMap(DoneJob::file)
                .map(BinaryId::toString)
                .flatMap(stored -> host.files().describe(stored));
        return file.flatMap(ResultName::of)
                .filter(name -> name.job().equals(id))
                .map(name -> LedgerJob.of(
                        done.orElseThrow(),
                        name.submitter(),
                        terms.orElseGet(() -> new JobTerms(
                                name.service(),
                                JobRequest.to(name.service()).lease().toMillis(),
                                1,
                                0,
                                "",
                                "")),
                        file.orElseThrow().sender(),
                        name.attempt()));
    }

    /** Finds one job with its steps and errors. If it has a key, the ledger knows where and when it ended. */
    public Optional<LedgerJob> findWhole(BinaryId id) {
        BlockFilter clues = BlockFilter.ANY.ids(List.of(id));
        Places places;
        synchronized (live) {
            Optional<LedgerJob> known = known(id);
            if (known.isPresent()) {
                return known;
            }
            places = placesWith(List.of());
            DoneJob done = live.state().doneJob(id).orElse(null);
            if (done != null) {
                clues = clues.ended(done.ended(), done.ended());
                long after = Math.max(places.logAfter(), done.position() - 1);
                places = new Places(List.of(), parts, after, done.position(), places.files());
            }
        }
        Optional<LedgerJob> job = new Lookup(clues, one -> one.id().equals(id), 1, 1)
                .in(places).stream().findFirst();
        synchronized (live) {
            if (places.log().equals(parts)) { // a restore may have undone its end
                job.ifPresent(found::add);
            }
        }
        return job;
    }

    /** Returns the places as they are now, with those of the recent jobs that are of a kind. */
    public Places places(Predicate<LedgerJob> kind) {
        synchronized (live) {
            return placesWith(recent.all().stream().filter(kind).toList());
        }
    }

    @GuardedBy("live")
    private Places placesWith(List<LedgerJob> latest) {
        LedgerArchive archive = live.state().archive();
        return new Places(
                latest,
                parts,
                archive.through(),
                completeAfter,
                archive.jobs().stream().map(LedgerArchive.Segment::file).toList());
    }

    /**
     * Returns the latest jobs of a kind, the latest first.
     *
     * @param clues that all jobs of this kind fit
     * @param enough the number at which no older part of the log, and no older file, is read
     */
    public List<LedgerJob> latest(BlockFilter clues, Predicate<LedgerJob> kind, int enough, int limit) {
        return new Lookup(clues, kind, enough, limit).in(places(kind));
    }

    private final class Lookup {
        private static final int MAX_REPEATS = 3;

        private final BlockFilter clues;
        private final Predicate<LedgerJob> kind;
        private final int enough;
        private final int limit;
        private final Map<BinaryId, LedgerJob> jobs = new LinkedHashMap<>();
        private boolean hasGap;

        Lookup(BlockFilter clues, Predicate<LedgerJob> kind, int enough, int limit) {
            this.clues = clues;
            this.kind = kind;
            this.enough = enough;
            this.limit = limit;
        }

        List<LedgerJob> in(Places places) {
            Places read = places;
            // A worker may have archived the missing part of the log meanwhile, or merged the missing file into
            // another.
            for (int round = 0; !isEnoughIn(read) && hasGap && round < MAX_REPEATS; round++) {
                Places now = places(kind);
                if (now.files().equals(read.files())) {
                    break;
                }
                read = now;
            }
            return List.copyOf(jobs.values());
        }

        private boolean isEnoughIn(Places places) {
            hasGap = false;
            add(places.recent());
            boolean isEnough = jobs.size() >= enough
                    || places.log().anyMatch(places.logAfter(), places.logThrough(), part -> {
                        hasGap |= !part.isWhole();
                        return read(part.blocks());
                    });
            for (int i = places.files().size() - 1; i >= 0 && !isEnough; i--) {
                ArchiveFile file = places.files().get(i);
                if (clues.fit(file)) {
                    Optional<List<JobBlock>> blocks = segments.blocksOf(file);
                    hasGap |= blocks.isEmpty();
                    isEnough = read(blocks.orElse(List.of()));
                }
            }
            return isEnough;
        }

        /** Returns whether there are enough jobs now. */
        private boolean read(List<JobBlock> blocks) {
            for (int i = blocks.size() - 1; i >= 0 && jobs.size() < limit; i--) {
                if (clues.fit(blocks.get(i))) {
                    segments.jobsIn(blocks.get(i), clues)
                            .ifPresentOrElse(
                                    all -> add(all.stream().filter(kind).toList()), () -> hasGap = true);
                }
            }
            return jobs.size() >= enough;
        }

        private void add(List<LedgerJob> oldestFirst) {
            for (int i = oldestFirst.size() - 1; i >= 0 && jobs.size() < limit; i--) {
                jobs.putIfAbsent(oldestFirst.get(i).id(), oldestFirst.get(i));
            }
        }
    }
}
