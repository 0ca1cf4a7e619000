package io.unibus.client.internal.queue.submit;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.JobUndo;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Holds a submission back while its key belongs to a cancelled job that is still stopping or undoing. The ledger would take it for a
 * duplicate of that job, so its work would never run. Thread-safe.
 */
final class CancelledKeys {
    /** It is short, since the stopping handler may itself wait for the submission. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** The jobs that have outlasted one wait, and so get no other. */
    private final Set<BinaryId> overdue = ConcurrentHashMap.newKeySet();

    private final QueueLog log;
    private final QueueIdling idling;
    private final QueueResults results;

    CancelledKeys(QueueLog log, QueueIdling idling, QueueResults results) {
        this.log = log;
        this.idling = idling;
        this.results = results;
    }

    /**
     * Waits for the end of such jobs.
     *
     * @throws ProblemException {@code key-in-use} if one has not ended
     */
    void awaitRelease(List<JobRequest> requests) {
        List<LedgerJob> stopping = stoppingJobsOf(requests);
        if (stopping.isEmpty()) {
            return;
        }
        List<CompletableFuture<JobResult>> ends = stopping.stream()
                .filter(job -> !overdue.contains(job.id()))
                .map(results::resultOf)
                .toList();
        try {
            CompletableFuture<?> all = CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
            log.host().runtime().await(all, PATIENCE);
        } finally {
            ends.forEach(end -> end.cancel(false));
        }
        synchronized (log.live()) {
            LedgerState state = log.live().state();
            stopping.forEach(job -> overdue.add(job.id()));
            overdue.removeIf(
                    id -> state.job(id).filter(LedgerJob::isBeingCancelled).isEmpty());
        }
        for (LedgerJob job : stopping) {
            if (overdue.contains(job.id())) {
                throw new ProblemException(
                        409,
                        "key-in-use",
                        "Nothing was submitted, since the cancelled job " + job.id()
                                + " has this key, and has not stopped yet. Submit again when it has ended, or use another key.");
            }
        }
    }

    private List<LedgerJob> stoppingJobsOf(List<JobRequest> requests) {
        List<JobTerms> keys = requests.stream()
                .filter(request -> request.key().isPresent())
                .map(JobRequests::termsOf)
                .toList();
        if (keys.isEmpty()) {
            return List.of();
        }
        idling.awaitStart();
        synchronized (log.live()) {
            if (jobsOf(keys, log.live().state()).noneMatch(CancelledKeys::mayOutlastCancel)) {
                return List.of();
            }
        }
        // The cancel may be that of another process.
        return idling.atEnd(
                state -> jobsOf(keys, state).filter(LedgerJob::isBeingCancelled).toList());
    }

    private static boolean mayOutlastCancel(LedgerJob job) {
        return job.status() == LedgerJob.Status.RUNNING
                || (job.isOpen() && job.undo().stage() != JobUndo.Stage.NONE);
    }

    private Stream<LedgerJob> jobsOf(List<JobTerms> keys, LedgerState state) {
        return keys.stream()
                .flatMap(terms -> state.jobOfKey(terms, log.writer().id().sender()).flatMap(state::job).stream());
    }
}
