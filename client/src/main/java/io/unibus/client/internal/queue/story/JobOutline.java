package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.queue.flow.ChildSummary;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.job.JobDetails;
import io.unibus.client.job.JobPhase;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The ledger's account of a job at one moment, for use without its monitor.
 *
 * @param job serves only for what never changes
 * @param childTimes the end, or else the spawn, of each child that the ledger has
 */
public record JobOutline(
        LedgerJob job,
        JobDetails details,
        List<LedgerJob.Step> steps,
        List<LedgerSignal> signals,
        List<LedgerChild> children,
        Map<BinaryId, Instant> childTimes,
        Optional<RecordRef> result,
        long link) {
    /** Copies a job. Call it with the ledger's monitor. */
    public static JobOutline of(LedgerState state, LedgerJob job, JobDetails details) {
        List<LedgerChild> children = ChildSummary.listedOf(job);
        Map<BinaryId, Instant> times = new HashMap<>();
        children.stream()
                .flatMap(child -> state.jobOf(child).stream())
                .forEach(child -> times.put(
                        child.id(), Instant.ofEpochMilli(child.isOpen() ? child.submitted() : child.ended())));
        return new JobOutline(
                job,
                details,
                job.steps(),
                List.copyOf(job.flow().signals()),
                children,
                times,
                job.result(),
                state.link());
    }

    /** Returns what has become of a signal or an answer on which no worker has decided. A failed job may be retried. */
    StoryEvent.Reception undecided() {
        return isOpen() || details.phase() == JobPhase.FAILED
                ? StoryEvent.Reception.PENDING
                : StoryEvent.Reception.IGNORED;
    }

    boolean isOpen() {
        return details.ended().isEmpty();
    }
}
