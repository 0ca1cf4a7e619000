package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.StoryEvent;
import io.unibus.client.internal.queue.flow.ChildSummary;
import io.unibus.client.internal.queue.ledger.JobUndo;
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
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ledger's account of a job at one moment, for use without its monitor.
 *
 * @param job serves only for what never changes
 * @param childStates those of the children whose jobs are known
 */
public record JobOutline(
        LedgerJob job,
        JobDetails details,
        List<LedgerJob.Step> steps,
        List<LedgerSignal> signals,
        List<LedgerChild> children,
        Map<BinaryId, ChildState> childStates,
        Optional<RecordRef> result,
        long link,
        JobUndo undo) {
    /**
     * The facts of a child that its parent's entry lacks.
     *
     * @param time its end, or else its spawn; empty while it is being cancelled, since the ledger has no time for that
     * @param isCancelledByParent whether the end of its parent has cancelled it
     */
    record ChildState(Optional<Instant> time, boolean isCancelling, boolean isCancelledByParent) {
        static final ChildState UNKNOWN = new ChildState(Optional.empty(), false, false);

        static ChildState of(LedgerJob child) {
            boolean isCancelling = child.isBeingCancelled();
            long time = child.isOpen() ? child.submitted() : child.ended();
            return new ChildState(
                    isCancelling ? Optional.empty() : Optional.of(Instant.ofEpochMilli(time)),
                    isCancelling,
                    (isCancelling || child.status() == LedgerJob.Status.CANCELLED)
                            && child.cancelledBy().isEmpty());
        }
    }

    /** Copies a job. Call it with the ledger's monitor. */
    public static JobOutline of(LedgerState state, LedgerJob job, JobDetails details) {
        List<LedgerChild> children = ChildSummary.listedOf(job);
        Map<BinaryId, ChildState> states = new HashMap<>();
        children.stream()
                .flatMap(child -> state.jobOf(child).stream())
                .forEach(child -> states.put(child.id(), ChildState.of(child)));
        return new JobOutline(
                job,
                details,
                job.steps(),
                List.copyOf(job.flow().signals()),
                children,
                states,
                job.result(),
                state.link(),
                job.undo());
    }

    /** Returns the children that have left the ledger without a result, whose record would have the time of their end. */
    public Set<BinaryId> unknownChildren() {
        return children.stream()
                .filter(child -> child.result().isEmpty() && !childStates.containsKey(child.id()))
                .map(LedgerChild::id)
                .collect(Collectors.toSet());
    }

    /** Adds children that have left the ledger, and so no longer change. */
    public JobOutline withChildren(List<LedgerJob> left) {
        Map<BinaryId, ChildState> states = new HashMap<>(childStates);
        left.forEach(child -> states.put(child.id(), ChildState.of(child)));
        return new JobOutline(job, details, steps, signals, children, states, result, link, undo);
    }

    ChildState stateOf(BinaryId child) {
        return childStates.getOrDefault(child, ChildState.UNKNOWN);
    }

    /** Returns whether an attempt has only run undos. A job that has finished them has the count of its other attempts again. */
    boolean isAttemptOfUndos(int attempt) {
        return undo.hasBegun()
                && attempt
                        > (undo.stage() == JobUndo.Stage.BEGUN
                                ? undo.attempts()
                                : details.info().attempts());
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
