package io.unibus.client.internal.queue.submit;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.DoneJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.JobRequests;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.upkeep.QueueIdling;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.job.JobRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the keys of jobs that run again once their result is gone. The ledger cannot free the key of a done job, so the next run has
 * a key that derives from that job's id. All submitters derive the same one, and so make one job. Thread-safe.
 */
final class RerunKeys {
    /** The code points of the program's key that begin a derived one, for people. Each may take two of a key's 256 characters. */
    private static final int KEPT_CODE_POINTS = 110;

    /** A request, the request with the key of its latest run, and that run if it is done. */
    private record LatestRun(JobRequest given, JobRequest keyed, Optional<DoneJob> done) {}

    private final QueueLog log;
    private final QueueIdling idling;

    RerunKeys(QueueLog log, QueueIdling idling) {
        this.log = log;
        this.idling = idling;
    }

    /** Returns the requests with the keys under which they are to be stored. */
    List<JobRequest> resolve(List<JobRequest> requests) {
        if (requests.stream().noneMatch(JobRequest::rerunsExpired)) {
            return requests;
        }
        List<LatestRun> runs = idling.atEnd(state ->
                requests.stream().map(request -> latestRun(state, request)).toList());
        return runs.stream()
                .map(run -> run.done()
                        .filter(job -> !hasResult(job))
                        .map(job -> after(job, run.given()))
                        .orElse(run.keyed()))
                .toList();
    }

    private LatestRun latestRun(LedgerState state, JobRequest request) {
        JobRequest keyed = request;
        Optional<DoneJob> done =
                request.rerunsExpired() ? jobOf(state, request).flatMap(state::doneJob) : Optional.empty();
        Set<DoneJob> passed = new HashSet<>(); // a false checkpoint must not cause an endless walk
        while (done.isPresent()
                && passed.add(done.get())
                && jobOf(state, after(done.get(), request)).isPresent()) {
            keyed = after(done.get(), request);
            done = jobOf(state, keyed).flatMap(state::doneJob);
        }
        return new LatestRun(request, keyed, done);
    }

    private Optional<BinaryId> jobOf(LedgerState state, JobRequest request) {
        return state.jobOfKey(JobRequests.termsOf(request), log.writer().id().sender());
    }

    private static JobRequest after(DoneJob job, JobRequest request) {
        int[] kept =
                request.key().orElseThrow().codePoints().limit(KEPT_CODE_POINTS).toArray();
        return request.key(new String(kept, 0, kept.length) + JobTerms.RERUN_MARK + job.id());
    }

    /** Returns whether a result can still be read. It throws if no node answers, since an outage must not repeat a job. */
    private boolean hasResult(DoneJob job) {
        if (job.file().isPresent()) {
            return log.host().files().describe(job.file().get().toString()).isPresent();
        }
        return log.ended()
                .findWhole(job.id())
                .flatMap(done -> done.result()
                        .flatMap(result -> BoundedWaits.awaitRead(
                                        log.host().runtime(),
                                        log.records().read(result),
                                        "job " + job.id(),
                                        log.records()::isReading)
                                .or(() -> log.archive().recordOf(done, result))))
                .isPresent();
    }
}
