package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.UnreachableException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.job.JobRequest;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the jobs that are done or cancelled, which the ledger no longer has. It remembers the latest ones, and replays the log
 * for others, from one checkpoint to the next, backwards. Thread-safe.
 */
public final class EndedJobs implements LedgerObserver {
    private final QueueHost host;
    private final LiveLedger live;
    private final QueueFrameOpener frames;
    private final QueueCheckpoints checkpoints;

    /** The jobs that the ledger has ended, oldest first. */
    @GuardedBy("live")
    private RememberedJobs recent = new RememberedJobs();

    /** The jobs that ended around the one that a replay has found last. A program often asks for them next. */
    @GuardedBy("live")
    private RememberedJobs replayed = new RememberedJobs();

    /** The position after which {@link #recent} is complete. */
    @GuardedBy("live")
    private long completeAfter;

    /** The position up to which the log was trimmed when a node was last asked. */
    private volatile long trimmedUpTo;

    public EndedJobs(QueueHost host, LiveLedger live, QueueFrameOpener frames, QueueCheckpoints checkpoints) {
        this.host = host;
        this.live = live;
        this.frames = frames;
        this.checkpoints = checkpoints;
    }

    @Override
    public void replaced(Optional<StoredCheckpoint> origin, List<StoredCheckpoint> unreadable) {
        synchronized (live) {
            recent = new RememberedJobs();
            trimmedUpTo = 0;
            replayed = new RememberedJobs();
            completeAfter = live.position();
        }
    }

    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        synchronized (live) {
            for (LedgerJob job : effect.ended()) {
                Optional<LedgerJob> displaced = hasLeft(job) ? recent.add(job) : Optional.empty();
                if (displaced.isPresent()) {
                    completeAfter = Math.max(
                            completeAfter,
                            displaced.get().result().map(RecordRef::position).orElse(frame.position()));
                }
            }
        }
    }

    /** Returns whether a job has left the ledger for good. */
    public static boolean hasLeft(LedgerJob job) {
        return job.status() == LedgerJob.Status.DONE || job.status() == LedgerJob.Status.CANCELLED;
    }

    /** Returns a job of the ledger or a remembered one, without asking a node. */
    public Optional<LedgerJob> known(BinaryId id) {
        synchronized (live) {
            Optional<LedgerJob> ended = recent.find(id);
            Optional<LedgerJob> older = replayed.find(id);
            return live.state().job(id).or(() -> ended).or(() -> older);
        }
    }

    /** Remembers a job that has left the log, and of which a submitter has told the terms. */
    public void remember(LedgerJob job) {
        synchronized (live) {
            replayed.add(job);
        }
    }

    /** Finds one job, in the log or by the file of its result. */
    public Optional<LedgerJob> find(BinaryId id) {
        return findInLog(id).or(() -> findByResult(id, Optional.empty()));
    }

    /**
     * Finds a job by the file of its result, which outlasts the log.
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

    /** Finds one job. If it has a key, the ledger knows where it ended. */
    public Optional<LedgerJob> findInLog(BinaryId id) {
        Optional<DoneJob> done;
        synchronized (live) {
            done = live.state().doneJob(id);
        }
        return known(id)
                .or(() -> done.filter(job -> job.position() <= trimmedUpTo).isPresent()
                        ? Optional.empty()
                        : search(id, done.map(DoneJob::position)));
    }

    private Optional<LedgerJob> search(BinaryId id, Optional<Long> position) {
        RememberedJobs around = new RememberedJobs();
        List<LedgerJob> found = new ArrayList<>();
        AtomicLong weightAfter = new AtomicLong();
        replay(
                position,
                job -> {
                    if (found.isEmpty() || !RememberedJobs.isHalf(weightAfter.addAndGet(job.wholeWeight()))) {
                        around.add(job);
                    }
                    if (job.id().equals(id)) {
                        found.add(job);
                    }
                },
                () -> !found.isEmpty());
        synchronized (live) {
            replayed = found.isEmpty() ? replayed : around;
        }
        return found.stream().findFirst();
    }

    /**
     * Returns the latest jobs of a kind, the latest first.
     *
     * @param enough the number at which no older part of the log is read
     */
    public List<LedgerJob> latest(Predicate<LedgerJob> kind, int enough, int limit) {
        Map<BinaryId, LedgerJob> found = new LinkedHashMap<>();
        ArrayDeque<LedgerJob> part = new ArrayDeque<>();
        Consumer<LedgerJob> collect = job -> {
            if (kind.test(job) && !found.containsKey(job.id())) {
                part.addFirst(job);
                if (found.size() + part.size() > limit) {
                    part.removeLast();
                }
            }
        };
        BooleanSupplier endPart = () -> {
            part.forEach(job -> found.put(job.id(), job));
            part.clear();
            return found.size() >= enough;
        };
        synchronized (live) {
            recent.all().forEach(collect);
        }
        if (!endPart.getAsBoolean()) {
            replay(Optional.empty(), collect, endPart);
        }
        return List.copyOf(found.values());
    }

    /**
     * Passes on the jobs that have ended in each part of the log, beginning with the latest part.
     *
     * @param within a position, to read only its part
     * @param isEnough called after each part
     */
    private void replay(Optional<Long> within, Consumer<LedgerJob> visitor, BooleanSupplier isEnough) {
        long end;
        synchronized (live) {
            end = completeAfter;
        }
        if (end <= trimmedUpTo) {
            return;
        }
        List<StoredCheckpoint> starts = new ArrayList<>(host.storage().checkpoints());
        Collections.reverse(starts);
        for (StoredCheckpoint start : starts) {
            if (start.position() >= within.orElse(end)) {
                end = Math.min(end, start.position());
                continue;
            }
            Optional<QueueLedger> ledger = checkpoints.download(start).flatMap(QueueCheckpoints.Download::ledger);
            if (ledger.isPresent()) {
                replay(ledger.get(), end, visitor);
                if (isEnough.getAsBoolean() || within.isPresent()) {
                    return;
                }
                end = start.position();
            }
        }
        trimmedUpTo = host.pages().range().beginning();
        if (trimmedUpTo == 0) {
            replay(checkpoints.emptyLedger(), end, visitor);
            boolean unused = isEnough.getAsBoolean();
        }
    }

    /** Replays one part. If its jobs fit before the recent ones they stay, so that a repeated list does not read it again. */
    private void replay(QueueLedger ledger, long end, Consumer<LedgerJob> visitor) {
        long start = ledger.state().position();
        RememberedJobs later;
        synchronized (live) {
            later = recent;
        }
        RememberedJobs all = new RememberedJobs();
        readPages(ledger, end, visitor.andThen(all::add));
        synchronized (live) {
            if (later.equals(recent) && ledger.state().position() == completeAfter) {
                later.all().forEach(all::add);
                recent = all.isComplete() ? all : recent;
                completeAfter = all.isComplete() ? start : completeAfter;
            }
        }
    }

    /** Reads up to a position, or until the log turns out to be trimmed or to have lost a frame. */
    private void readPages(QueueLedger ledger, long end, Consumer<LedgerJob> visitor) {
        LedgerState state = ledger.state();
        while (state.position() < end) {
            live.requireOpen();
            long before = state.position();
            HistoryPage page = host.pages().between(before, end);
            if (page.beginning() > before) {
                return;
            }
            long arrivedAt = host.runtime().nanoTime();
            for (StoredFrame frame : page.frames()) {
                if (frame.position() == state.position() + 1 && frame.position() <= end) {
                    ledger.apply(frame.bytes(), frames.batchOf(frame.bytes(), arrivedAt)).ended().stream()
                            .filter(EndedJobs::hasLeft)
                            .forEach(visitor);
                }
            }
            if (state.position() == before) {
                if (host.storage().isGone(before + 1)) {
                    return;
                }
                throw new UnreachableException("the node does not show position " + (before + 1) + " of the queue");
            }
        }
    }
}
