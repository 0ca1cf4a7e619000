package io.unibus.client.internal.queue.submit;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.file.StoredFile;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.EndedJobs;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.LedgerObserver;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.search.QueueRetention;
import io.unibus.client.internal.queue.view.QueueViews;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.SerialTask;
import io.unibus.client.job.JobResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Completes the futures of those who wait for jobs. Thread-safe; closed by its queue. */
public final class QueueResults implements LedgerObserver {
    private record Awaited(LedgerJob job, CompletableFuture<JobResult> result) {}

    private final QueueLog log;
    private final LiveLedger live;
    private final Executor executor;
    private final SerialTask search;
    private final SerialTask archiveReads;
    private final Queue<Awaited> inArchive = new ConcurrentLinkedQueue<>();
    private final ResultWaiters waiters = new ResultWaiters();

    public QueueResults(QueueLog log) {
        this.log = log;
        this.live = log.live();
        this.executor = log.host().runtime().executor(ClientRuntime.Work.CALLS);
        this.search = log.host().task(this::search);
        this.archiveReads = log.host().task(this::readArchive);
    }

    public boolean isAwaited(LedgerJob job) {
        return waiters.isAwaited(job.id());
    }

    public boolean isAnyAwaited() {
        return !waiters.isEmpty();
    }

    /** Returns whether a result is being downloaded or searched for. */
    boolean isReading() {
        return log.records().isReading() || ((search.isRunning() || archiveReads.isRunning()) && live.isListening());
    }

    /** @param job as this client knew it last */
    CompletableFuture<JobResult> resultOf(LedgerJob job) {
        synchronized (live) {
            CompletableFuture<JobResult> result = waiters.add(job.id());
            if (job.result().isPresent() || job.status() == LedgerJob.Status.CANCELLED) {
                deliver(job);
            } else if (live.isCurrent()) {
                resolve(job.id());
            }
            return result;
        }
    }

    /** {@inheritDoc} A failure in the past of the log is no result, since the job may have been retried. */
    @Override
    public void applied(StoredFrame frame, Optional<QueueBatch> counted, QueueLedger.FrameEffect effect) {
        for (LedgerJob job : effect.ended()) {
            if (EndedJobs.hasLeft(job) || (live.isCurrent() && !job.isOpen())) {
                deliver(job);
            }
        }
    }

    @Override
    public void caughtUp() {
        waiters.jobs().forEach(this::resolve);
    }

    private void resolve(BinaryId id) {
        LedgerJob job = log.ended().known(id).orElse(null);
        if (job == null) {
            search.request();
        } else if (!job.isOpen()) {
            deliver(job);
        } else if (job.status() == LedgerJob.Status.RUNNING || job.flow().openChildren() > 0) {
            live.wake(); // the leases must be watched now
        }
    }

    /** Looks for the awaited jobs whose end this client has not read. */
    private void search() {
        Set<BinaryId> lost =
                waiters.jobs().stream().filter(this::isLost).collect(Collectors.toCollection(LinkedHashSet::new));
        List<LedgerJob> found = new ArrayList<>(log.ended()
                .latest(BlockFilter.ANY.ids(lost), job -> lost.contains(job.id()), lost.size(), lost.size()));
        found.forEach(job -> lost.remove(job.id()));
        lost.forEach(id -> log.ended().findByResult(id, Optional.empty()).ifPresent(found::add));
        synchronized (live) {
            found.forEach(log.ended()::remember);
            found.forEach(this::deliver);
            lost.stream().filter(this::isLost).forEach(id -> fail(id, expired(id)));
        }
    }

    private boolean isLost(BinaryId id) {
        synchronized (live) {
            return live.isCurrent() && log.ended().known(id).isEmpty();
        }
    }

    private void deliver(LedgerJob job) {
        if (!isAwaited(job) || live.isClosed()) {
            return;
        }
        if (job.successor().isPresent()) {
            BinaryId last = lastSuccessorOf(job);
            waiters.move(job.id(), last);
            if (live.isCurrent()) {
                resolve(last);
            }
            return;
        }
        if (job.status() != LedgerJob.Status.CANCELLED && new DeletionMarks(log).cover(job)) {
            fail(job.id(), DeletionMarks.errorOf(job));
            return;
        }
        if (job.result().isEmpty()) {
            fail(job.id(), job.status() == LedgerJob.Status.DONE ? trimmed(job) : QueueViews.errorOf(job));
            return;
        }
        for (CompletableFuture<JobResult> result : waiters.take(job.id())) {
            CompletableFuture<Optional<FrameCache.SignedRecord>> read =
                    log.records().read(job.result().orElseThrow());
            var unused = result.whenComplete((value, failure) -> read.cancel(false));
            var unusedToo = read.whenCompleteAsync(
                    (found, failure) -> {
                        if (failure == null && found.isEmpty()) {
                            inArchive.add(new Awaited(job, result));
                            archiveReads.request();
                        } else {
                            complete(result, () -> toResult(job, BoundedWaits.valueOf(read)));
                        }
                    },
                    executor);
        }
    }

    /** Reads the results that the log has dropped. One thread does that, so that neighbours share their block. */
    private void readArchive() {
        for (Awaited next = inArchive.peek(); next != null && !live.isClosed(); next = inArchive.peek()) {
            LedgerJob job = next.job();
            CompletableFuture<JobResult> result = next.result();
            Optional<FrameCache.SignedRecord> found = result.isDone()
                    ? Optional.empty()
                    : log.archive().recordOf(job, job.result().orElseThrow());
            inArchive.remove();
            executor.execute(() -> complete(result, () -> toResult(job, found)));
        }
    }

    private static void complete(CompletableFuture<JobResult> result, Supplier<JobResult> value) {
        try {
            result.complete(value.get());
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Follows the successors of a replaced job as far as this client knows them. Call it with the ledger's monitor. */
    BinaryId lastSuccessorOf(LedgerJob job) {
        Set<BinaryId> passed = new HashSet<>();
        BinaryId last = job.id();
        for (Optional<BinaryId> next = job.successor(); next.isPresent(); ) {
            if (!passed.add(next.get())) { // only a false archive has a cycle, and no job has this id
                return BinaryId.ZERO;
            }
            last = next.get();
            next = log.ended().known(last).flatMap(LedgerJob::successor);
        }
        return last;
    }

    private JobResult toResult(LedgerJob job, Optional<FrameCache.SignedRecord> found) {
        if (found.isPresent()
                && found.get().record() instanceof QueueRecord.Done done
                && done.job().equals(job.id())
                && found.get().rights().mayServe(job.terms().service())) {
            return new JobResult(
                    found.get().sender(), job.attempts(), log.files().contentOf(done.result(), BoundedWaits.TIMEOUT));
        }
        StoredFile file = job.result()
                .flatMap(RecordRef::file)
                .flatMap(id -> log.host().files().describe(id.toString()))
                .orElseThrow(() -> trimmed(job));
        QueueContent content = QueueFiles.referenceTo(file.id(), file.type(), file.size());
        return new JobResult(
                job.worker().orElseThrow().sender(),
                job.attempts(),
                log.files().contentOf(content, BoundedWaits.TIMEOUT));
    }

    private void fail(BinaryId job, CallException error) {
        waiters.take(job).forEach(result -> executor.execute(() -> result.completeExceptionally(error)));
    }

    private CallException trimmed(LedgerJob job) {
        String advice = log.host().hasSecondRules()
                ? log.host().growthAdvice()
                : "let an owner run `unibus room upgrade "
                        + log.host().epochs().sealingState().subject() + "`";
        return new CallException(
                CallException.EXPIRED,
                "job " + job.id()
                        + " is done, but the queue no longer has its result: read results sooner, or "
                        + advice + "."
                        + (job.terms().key().isEmpty()
                                ? ""
                                : " To run it again, submit its key with --rerun-expired, rerun_expired or rerunExpired."));
    }

    private CallException expired(BinaryId job) {
        String loss = QueueRetention.withinAge(
                        log.host(), live.state().archive().jobsLostUntil())
                .map(time -> ". " + QueueRetention.lossOfJobs(log.host(), time))
                .orElse("");
        return new CallException(
                CallException.EXPIRED,
                "the queue no longer has job " + job
                        + ": it has ended and was dropped, or is newer than a restored backup" + loss);
    }

    public void close(ClientException reason) {
        waiters.close(reason);
    }
}
