package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules for children, signals, waits and values, within one batch. */
final class FlowRules {
    private final LedgerState state;
    private final Endpoint sender;
    private final long now;
    private final int charge;

    /** True after a child that did not fit, so that no later one overtakes it. */
    private boolean isFull;

    FlowRules(LedgerState state, QueueBatch batch, int charge) {
        this.state = state;
        this.sender = batch.writer().sender();
        this.now = batch.time();
        this.charge = charge;
    }

    private boolean fits(int share, int weight) {
        return state.space.fits(share, weight, state.position, charge);
    }

    private RecordRef referenceTo(BinaryId id, QueueContent content) {
        return new RecordRef(id, state.position, content.file());
    }

    /** Adds a child to a job that the writer holds. */
    RecordVerdict spawn(LedgerJob parent, QueueRecord.Spawn record, BinaryId id) {
        JobTerms terms = record.child().terms();
        LedgerChild entry = LedgerChild.open(ChildOrigin.of(record), terms.service(), 0);
        if (parent.flow.child(record.name()).isPresent() || state.jobs.containsKey(entry.id())) {
            return RecordVerdict.DUPLICATE;
        }
        if (parent.isCancelling
                || parent.flow.children().size() >= state.maxChildren()
                || state.lineOf(parent).size() >= QueueLimits.MAX_DEPTH) {
            return RecordVerdict.IGNORED;
        }
        LedgerJob child = new LedgerJob(
                entry.origin(),
                new JobSource(sender, terms, referenceTo(id, record.child().content())),
                now);
        int others = LedgerService.WEIGHT + LedgerTenant.weightOf(terms.team().tenant());
        if (isFull || !fits(QueueShares.FOR_STEPS, child.weight() + state.weightOf(entry) + others)) {
            isFull = true;
            return RecordVerdict.FULL;
        }
        child.waitFor(record.child().due());
        state.add(child, charge);
        state.put(parent, entry, charge);
        parent.hasStepped = true;
        return new RecordVerdict(RecordVerdict.Kind.APPLIED, List.of(child.id()));
    }

    RecordVerdict signal(LedgerJob job, QueueRecord.Signal record, BinaryId id) {
        List<String> sent = job.flow.signals().stream()
                .filter(signal -> signal.sender().equals(sender))
                .map(LedgerSignal::name)
                .toList();
        if (sent.contains(record.name())) {
            return RecordVerdict.DUPLICATE;
        }
        if (sent.size() >= QueueLimits.MAX_SIGNALS_OF_SENDER
                || job.flow.signals().size() >= QueueLimits.MAX_SIGNALS) {
            return RecordVerdict.DENIED;
        }
        LedgerSignal signal = new LedgerSignal(record.name(), sender, referenceTo(id, record.content()));
        if (!fits(QueueShares.FOR_STEPS, signal.weight())) {
            return RecordVerdict.FULL;
        }
        state.add(job, signal, charge);
        wakeIfDue(job);
        return RecordVerdict.APPLIED;
    }

    /** Notes what a job that was just released waits for. That may have arrived since its worker looked. */
    void beginWait(LedgerJob job, QueueRecord.Wait record) {
        boolean fits = state.space.fits(QueueShares.FOR_STEPS, QueueSpace.weightOf(record.label()));
        state.setWait(job, record.threshold(), fits ? record.label() : "");
        if (job.isStuck() && job.acceptedAt == job.token) { // the run began before its new path was accepted
            state.serviceOf(job).wake(job);
        }
        wakeIfDue(job);
    }

    private void wakeIfDue(LedgerJob job) {
        if (job.status == LedgerJob.Status.WAITING
                && job.flow.threshold > 0
                && job.flow.arrivals() >= job.flow.threshold) {
            state.serviceOf(job).wake(job);
        }
    }

    /** Returns false if a parent would have to pin this frame, and it does not fit. */
    boolean hasSpaceForResultOf(LedgerJob job) {
        return state.parentOf(job).isEmpty() || fits(QueueShares.FOR_STEPS, 0);
    }

    /** Writes the end of a job into its parent. */
    void report(LedgerJob job) {
        state.parentOf(job).ifPresent(parent -> {
            LedgerChild entry =
                    parent.flow.child(job.origin().orElseThrow().name()).orElseThrow();
            if (entry.isOpen()) { // it is not after the retry of a child's undo
                state.put(parent, entry.ended(job.attempts, job.code, job.result), charge);
                wakeIfDue(parent);
            }
        });
    }

    /**
     * Opens the entries of a retried job's failed children, and returns the children to retry. It drops the other entries that are not
     * done. Among those are the children that have begun to undo, since they never go forward again.
     */
    List<LedgerJob> reopenChildren(LedgerJob parent) {
        List<LedgerJob> failed = new ArrayList<>();
        for (LedgerChild entry : List.copyOf(parent.flow.children())) {
            Optional<LedgerJob> child = state.jobOf(entry).filter(job -> !job.isOpen());
            child.filter(job -> job.undo.stage() != JobUndo.Stage.FINISHED).ifPresent(failed::add);
            if (child.filter(job -> !job.undo.hasBegun()).isPresent()) {
                parent.flow.put(entry.reopened());
            } else if (entry.result().isEmpty()) {
                state.drop(parent, entry);
            } else {
                parent.flow.put(entry.reopened().ended(entry.attempt(), "", entry.result()));
            }
        }
        return failed;
    }

    RecordVerdict value(QueueRecord.Value record, BinaryId id) {
        Optional<LedgerValue> old = Optional.ofNullable(state.values.get(record.name()));
        long present = old.map(LedgerValue::version).orElse(0L);
        if (record.expected().orElse(present) != present
                || (old.isEmpty() && record.content().isEmpty())) {
            return new RecordVerdict(RecordVerdict.Kind.IGNORED, List.of(), present);
        }
        if (record.content().isEmpty()) {
            old.ifPresent(state::drop);
            return RecordVerdict.APPLIED;
        }
        LedgerValue value = new LedgerValue(
                record.name(),
                LedgerValue.versionAfter(state.lastVersion, now),
                sender,
                referenceTo(id, record.content().get()));
        // The handlers of a full backlog must still store values, or it would not drain.
        if (!fits(old.isPresent() ? QueueShares.FOR_STEPS : QueueShares.FOR_NOTES, value.weight())) {
            return RecordVerdict.FULL;
        }
        old.ifPresent(state::drop);
        state.add(value, charge);
        state.lastVersion = value.version();
        return new RecordVerdict(RecordVerdict.Kind.APPLIED, List.of(), value.version());
    }
}
