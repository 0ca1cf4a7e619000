package io.unibus.client.internal.queue.submit;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.DelayOrder;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueFiles;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.SubmitWindow;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.queue.view.QueueRefusals;
import io.unibus.client.internal.relay.WriteGate;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.BulkSubmitException;
import io.unibus.client.job.JobHandle;
import io.unibus.client.job.JobRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes new jobs into a queue. Thread-safe. */
public final class QueueSubmitter {
    private final QueueLog log;
    private final LiveLedger live;
    private final QueueIdling idling;
    private final QueueHandle.Factory handles;
    private final RerunKeys reruns;
    private final CancelledKeys cancelled;

    public QueueSubmitter(QueueLog log, QueueIdling idling, QueueResults results, QueueHandle.Factory handles) {
        this.log = log;
        this.live = log.live();
        this.idling = idling;
        this.handles = handles;
        this.reruns = new RerunKeys(log, idling);
        this.cancelled = new CancelledKeys(log, idling, results);
    }

    public JobHandle submit(JobRequest request) {
        return within(
                request.timeout(), () -> store(prepareKeys(List.of(request)).get(0)), late -> late);
    }

    /** Makes a submission with a time-out on another thread, so that this bounds each of its waits. */
    private <T> T within(
            Optional<Duration> timeout, Supplier<T> submission, Function<ClientException, RuntimeException> whenLate) {
        if (timeout.isEmpty()) {
            return submission.get();
        }
        live.requireOpen();
        WriteGate gate = new WriteGate();
        CompletableFuture<T> outcome = new CompletableFuture<>();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            try {
                return outcome.complete(gate.guard(submission));
            } catch (RuntimeException | Error e) {
                return outcome.completeExceptionally(e);
            }
        });
        ClientRuntime runtime = log.host().runtime();
        runtime.executor(ClientRuntime.Work.CALLS).execute(task);
        ClientException late;
        try {
            late = runtime.await(outcome, timeout.get()) ? null : gate.expire();
        } catch (ClientClosedException interrupted) {
            late = gate.close()
                    ? new OutcomeUnknownException("the submission was interrupted after it was sent", interrupted)
                    : interrupted;
        }
        if (late == null) {
            return BoundedWaits.valueOf(outcome);
        }
        task.cancel(true);
        throw whenLate.apply(late);
    }

    /** Returns the requests with their final keys, once cancelled jobs have had the time to release those. */
    private List<JobRequest> prepareKeys(List<JobRequest> requests) {
        List<JobRequest> keyed = reruns.resolve(requests);
        cancelled.awaitRelease(keyed);
        return keyed;
    }

    private JobHandle store(JobRequest request) {
        QueueRecord.Submit record = recordOf(request);
        PendingWrite write = new PendingWrite();
        write.offerJob(record, 0, new DelayOrder(log.host().runtime().instant()).stays(request));
        return handleOf(request, write(write, record.content()));
    }

    /** Writes records, and deletes the file of the last one's content if that is certainly not needed. */
    PendingWrite.Effect write(PendingWrite write, QueueContent content) {
        idling.awaitStart();
        List<PendingWrite.Effect> effects = log.writer().writeAndAwait(write);
        PendingWrite.Effect effect = effects.get(effects.size() - 1);
        if (effect.verdict().kind() != RecordVerdict.Kind.APPLIED) {
            log.files().discard(content);
        }
        return effect;
    }

    /** Returns the record of a job, after it has uploaded a large content. */
    private QueueRecord.Submit recordOf(JobRequest request) {
        log.host().epochs().ownRights().requireCall(request.service());
        JobRequests.requireSupported(log.host(), request);
        requireTime();
        QueueContent content = log.files().store(request, BoundedWaits.TIMEOUT);
        return JobRequests.toRecord(
                log.host(), request, content, log.host().runtime().instant());
    }

    /** Refuses to go on while the clocks of this host and of the node disagree. */
    void requireTime() {
        if (!log.host().knowsTime()) {
            log.reader().awaitEnd();
            if (!log.host().knowsTime()) {
                throw new UnreachableException(
                        "nothing was written to queue " + log.host().epochs().room()
                                + ", since the clocks of this host and of the node differ by more than 5 minutes: set them");
            }
        }
    }

    private static boolean isSmall(JobRequest request) {
        return !QueueFiles.needsFile(request);
    }

    public List<JobHandle> submitAll(List<JobRequest> requests) {
        List<JobRequest> given = List.copyOf(requests);
        Optional<Duration> timeout =
                given.stream().flatMap(request -> request.timeout().stream()).min(Comparator.naturalOrder());
        return within(timeout, () -> storeAll(given), late -> new BulkSubmitException(List.of(), late));
    }

    private List<JobHandle> storeAll(List<JobRequest> given) {
        given.forEach(request -> JobRequests.requireSupported(log.host(), request));
        // Only its headers can make a job too large, which must show before the first is stored.
        given.stream()
                .filter(request -> isSmall(request) && !request.headers().isEmpty())
                .map(this::recordOf)
                .forEach(PendingWrite::of);
        List<JobHandle> accepted = new ArrayList<>();
        try {
            idling.awaitStart();
            List<JobRequest> all = prepareKeys(given);
            while (accepted.size() < all.size()) {
                if (!isSmall(all.get(accepted.size()))) {
                    accepted.add(store(all.get(accepted.size())));
                    continue;
                }
                storeFirstOf(all.subList(accepted.size(), all.size()), accepted);
            }
        } catch (ClientException e) {
            throw new BulkSubmitException(accepted, e);
        }
        return accepted;
    }

    /** Stores the next small jobs, and adds their handles up to the first job that is not accepted. */
    private void storeFirstOf(List<JobRequest> rest, List<JobHandle> accepted) {
        SubmitWindow window = new SubmitWindow(log);
        for (JobRequest request : rest) {
            if (!isSmall(request) || !window.offer(request, recordOf(request))) {
                break;
            }
        }
        NavigableMap<Integer, JobHandle> stored = new TreeMap<>();
        boolean hasGap = false;
        try {
            for (SubmitWindow.Part part : window.parts()) {
                List<PendingWrite.Effect> effects = log.writer().writeAndAwait(part.write());
                hasGap = effects.stream()
                        .map(effect -> effect.verdict().kind())
                        .dropWhile(kind -> kind != RecordVerdict.Kind.FULL)
                        .anyMatch(RecordVerdict.Kind.APPLIED::equals);
                Iterator<PendingWrite.Effect> next = effects.iterator();
                part.places().forEach(place -> stored.put(place, handleOf(rest.get(place), next.next())));
            }
        } catch (ClientException e) {
            if (!hasGap && (stored.isEmpty() || stored.lastKey() < stored.size())) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "a job was not accepted, but some later jobs of the list are stored: " + e.getMessage(), e);
        } finally {
            for (int place = 0; stored.containsKey(place); place++) {
                accepted.add(Objects.requireNonNull(stored.get(place)));
            }
        }
    }

    private JobHandle handleOf(JobRequest request, PendingWrite.Effect effect) {
        if (effect.verdict().kind() == RecordVerdict.Kind.FULL && request.key().isPresent()) {
            QueueRefusals.requireSpaceForKeys(log, request.service());
        }
        boolean isNew = QueueRefusals.isApplied(log, effect.verdict());
        BinaryId id = effect.verdict().jobs().get(0);
        LedgerJob job = effect.job().orElseGet(() -> doneJob(id, request));
        return handles.create(job, !isNew);
    }

    /** Finds the done job that a submission has repeated. It does not fail, since the other jobs of its batch are stored. */
    private LedgerJob doneJob(BinaryId id, JobRequest request) {
        try {
            return log.ended().findWhole(id).orElseGet(() -> {
                LedgerJob trimmed = log.ended()
                        .findByResult(id, Optional.of(JobRequests.termsOf(request)))
                        .orElseGet(() -> outlineOf(id, request));
                log.ended().remember(trimmed);
                return trimmed;
            });
        } catch (ClientException e) {
            return outlineOf(id, request);
        }
    }

    private LedgerJob outlineOf(BinaryId id, JobRequest request) {
        synchronized (live) {
            DoneJob done = live.state()
                    .doneJob(id)
                    .orElseGet(() -> new DoneJob(
                            id,
                            Optional.empty(),
                            Optional.empty(),
                            0,
                            log.host().runtime().millis()));
            return LedgerJob.of(done, log.writer().id().sender(), JobRequests.termsOf(request));
        }
    }
}
