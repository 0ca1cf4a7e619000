package io.unibus.client.internal.job.history;

import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the open jobs that a history will soon drop, and those that it has dropped, and words the warnings. It has no part in any
 * verdict, so it may use clocks and estimates. Guarded by the ledger.
 */
final class ExpiryWatch {
    /** An estimate of the bytes that a stored frame has beside its messages. */
    private static final int FRAME_OVERHEAD = 400;

    /** The least time between two warnings about jobs at risk. */
    private static final Duration QUIET_TIME = Duration.ofMinutes(1);

    private static final String ADVICE =
            "A queue keeps each job until it has ended: create one with " + QueueLimits.CREATE_QUEUE + ".";

    /** The count of bytes that were read before a job, and its time. */
    private record Origin(long bytes, Instant time) {}

    private final Subject room;
    private final Supplier<HistoryPolicy> limits;

    /** The open jobs that no warning has counted, oldest first. */
    private final Map<JobEntry, Origin> safe = new LinkedHashMap<>();

    private final Set<JobEntry> atRisk = new HashSet<>();
    private final List<JobEntry> dropped = new ArrayList<>();
    private long bytesRead;
    private Instant quietUntil = Instant.MIN;

    ExpiryWatch(Subject room, Supplier<HistoryPolicy> limits) {
        this.room = room;
        this.limits = limits;
    }

    /** Watches a job of the frame that is counted next. */
    void watch(JobEntry job, Instant now) {
        Instant sentAt = job.origin().sentAt();
        safe.putIfAbsent(job, new Origin(bytesRead, sentAt.isBefore(now) ? sentAt : now));
    }

    /** Counts the messages of a frame, whether they are records or not. */
    void count(List<DecodedMessage> messages) {
        bytesRead += messages.isEmpty() ? 0 : FRAME_OVERHEAD;
        messages.forEach(message -> bytesRead += message.content().length());
    }

    /** @param isCurrent whether the history was read to its end; if not, the outcome of an expired job may still follow */
    void ended(JobEntry job, boolean isCurrent) {
        safe.remove(job);
        atRisk.remove(job);
        if (isCurrent && job.hasExpired()) {
            dropped.add(job);
        }
    }

    /** Forgets the open jobs, which are read again. */
    void restart() {
        safe.clear();
        atRisk.clear();
    }

    boolean isAnyAtRisk() {
        return !atRisk.isEmpty();
    }

    /** Returns the warnings that are due. They count each job once as at risk, and once as dropped. */
    List<String> takeWarnings(Instant now) {
        List<String> warnings = new ArrayList<>();
        if (!dropped.isEmpty()) {
            warnings.add(warning("has dropped", dropped, "Submit again what must still run."));
            dropped.clear();
        }
        List<JobEntry> due = now.isBefore(quietUntil) ? List.of() : pastThreshold(now);
        if (!due.isEmpty()) {
            due.forEach(safe::remove);
            atRisk.addAll(due);
            quietUntil = now.plus(QUIET_TIME);
            warnings.add(warning("will soon drop", due, "Start more workers, or submit fewer jobs."));
        }
        return warnings;
    }

    /** Returns the jobs after which three quarters of a limit of the history have passed. */
    private List<JobEntry> pastThreshold(Instant now) {
        long bytes = limits.get().maxBytes() / 4 * 3;
        Duration age = limits.get().maxAge().dividedBy(4).multipliedBy(3);
        return safe.entrySet().stream()
                .takeWhile(job -> bytesRead >= job.getValue().bytes() + bytes
                        || !now.isBefore(job.getValue().time().plus(age)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String warning(String event, List<JobEntry> jobs, String remedy) {
        JobEntry oldest = jobs.get(0);
        String which = jobs.size() == 1 ? "the open job " : jobs.size() + " open jobs, beginning with ";
        return "the history of room " + room + " " + event + " " + which + oldest.id() + " of service " + oldest.service
                + ". It keeps at most " + (limits.get().maxBytes() >> 20) + " MiB for "
                + limits.get().ageText() + ". " + remedy
                + " " + ADVICE;
    }
}
