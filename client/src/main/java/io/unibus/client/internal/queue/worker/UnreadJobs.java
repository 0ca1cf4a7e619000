package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.run.JsonValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The jobs of one service whose input or steps the codecs of this worker cannot read. Each costs one attempt here. After that it is
 * passed on for free until each worker has had its turn, so that an old worker cannot use up all attempts during a rollout. Thread-safe.
 */
final class UnreadJobs {
    private static final Set<String> CODES = Set.of(JsonValues.INVALID_INPUT, JsonValues.INVALID_VALUE);

    /** The time for which a job waits for the other workers. */
    private static final long PATIENCE_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final long LEAST_PAUSE_MILLIS = 1_000;
    private static final long LONGEST_PAUSE_MILLIS = 30_000;
    private static final int MAX_JOBS = 10_000;

    private final QueueLog log;
    private final LiveLedger live;
    private final String service;
    private final TakeRanks ranks;

    /** The jobs that this worker could not read, oldest first, with the time since which each waits for the others. */
    @GuardedBy("live")
    private final Map<BinaryId, Long> unreadHere = new LinkedHashMap<>();

    UnreadJobs(QueueLog log, String service, TakeRanks ranks) {
        this.log = log;
        this.live = log.live();
        this.service = service;
        this.ranks = ranks;
    }

    /** Releases the job of an attempt that has failed on what it cannot read, and returns false if that failure counts. It may block. */
    boolean passOn(QueueAttempt attempt, Throwable thrown) {
        if (!(thrown instanceof CallException && JsonValues.isUnreadable(thrown.getCause()))) {
            return false;
        }
        long now = log.host().runtime().millis();
        List<Long> failures =
                attempt.held().map(job -> recentFailures(job, now)).orElse(List.of());
        boolean isSpared = isSpared(attempt);
        long first = remember(attempt.job.id(), now);
        long waited = now - (failures.isEmpty() ? first : failures.get(failures.size() - 1));
        if (!isSpared || waited >= PATIENCE_MILLIS || Math.max(1, failures.size()) >= workers()) {
            synchronized (live) {
                unreadHere.replace(attempt.job.id(), now);
            }
            return false;
        }
        long pause = Math.min(LONGEST_PAUSE_MILLIS, Math.max(LEAST_PAUSE_MILLIS, waited / 4));
        synchronized (live) {
            ranks.goLastFor(Duration.ofMillis(pause).plusSeconds(5));
        }
        attempt.leave(
                "this worker cannot read the job",
                new QueueRecord.Release(attempt.job.id(), attempt.token, now + pause));
        return true;
    }

    /** Returns the times at which workers have lately failed to read a job. */
    private List<Long> recentFailures(LedgerJob job, long now) {
        synchronized (live) {
            return job.failures().stream()
                    .filter(failure -> CODES.contains(failure.code()) && now - failure.time() < PATIENCE_MILLIS)
                    .map(LedgerJob.Failure::time)
                    .toList();
        }
    }

    /** Spares the last attempt too, since a service may have more workers than a job has attempts. */
    private boolean isSpared(QueueAttempt attempt) {
        synchronized (live) {
            return unreadHere.containsKey(attempt.job.id()) || attempt.isLast();
        }
    }

    /** Returns the time since which a job has waited for the other workers. */
    private long remember(BinaryId job, long now) {
        synchronized (live) {
            long since = unreadHere.computeIfAbsent(job, id -> now);
            if (unreadHere.size() > MAX_JOBS) {
                unreadHere.remove(unreadHere.keySet().iterator().next());
            }
            return since;
        }
    }

    /** Counts the workers of the service that are present, including this one. */
    private long workers() {
        return 1
                + log.host().calls().known().stream()
                        .filter(instance -> !instance.isMine())
                        .filter(instance -> instance.services().stream()
                                .anyMatch(offer ->
                                        offer.takesJobs() && offer.name().equals(service)))
                        .count();
    }
}
