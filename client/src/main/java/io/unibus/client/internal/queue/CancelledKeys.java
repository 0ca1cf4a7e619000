package io.unibus.client.internal.queue;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobRequest;
import io.unibus.client.job.JobResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds a submission back while its key belongs to a cancelled job whose handler is still stopping. The ledger would take it for a
 * duplicate of that job, so its work would never run. Thread-safe.
 */
final class CancelledKeys {
    private final QueueLog log;
    private final QueueIdling idling;
    private final QueueResults results;

    CancelledKeys(QueueLog log, QueueIdling idling, QueueResults results) {
        this.log = log;
        this.idling = idling;
        this.results = results;
    }

    /** Waits up to {@link BoundedWaits#TIMEOUT} for the end of such jobs, and names those that have not ended. */
    void awaitRelease(List<JobRequest> requests) {
        List<LedgerJob> stopping = stoppingJobsOf(requests);
        if (stopping.isEmpty()) {
            return;
        }
        List<CompletableFuture<JobResult>> ends =
                stopping.stream().map(results::resultOf).toList();
        try {
            CompletableFuture<?> all = CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new));
            if (!log.host().runtime().await(all, BoundedWaits.TIMEOUT)) {
                stoppingJobsOf(requests).forEach(CancelledKeys::warn);
            }
        } finally {
            ends.forEach(end -> end.cancel(false));
        }
    }

    private List<LedgerJob> stoppingJobsOf(List<JobRequest> requests) {
        List<BinaryId> keys = requests.stream()
                .filter(request -> request.key().isPresent())
                .map(JobRequests::termsOf)
                .flatMap(terms -> terms.keyOf(log.writer().id().sender()).stream())
                .toList();
        if (keys.isEmpty()) {
            return List.of();
        }
        idling.awaitStart();
        synchronized (log.live()) {
            LedgerState state = log.live().state();
            return keys.stream()
                    .flatMap(key -> state.jobOfKey(key).flatMap(state::job).stream())
                    .filter(LedgerJob::isCancelling)
                    .toList();
        }
    }

    private static void warn(LedgerJob job) {
        ClientLog.warn(
                "the cancelled job {0} has not stopped yet, so a submission with its key makes no new job: submit again when it has ended",
                job.id());
    }
}
