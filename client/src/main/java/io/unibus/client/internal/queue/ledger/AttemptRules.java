package io.unibus.client.internal.queue.ledger;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The rules for the records about running jobs, and for the ends of jobs, within one batch. */
final class AttemptRules {
    private static final int FIRST_TOLERANCE = 1_024;

    /** The errors that a job keeps while a period bounds its attempts, of which there may be very many. */
    private static final int MAX_TIMED_FAILURES = 100;

    private final LedgerState state;
    private final WriterId writer;
    private final MemberRoles members;
    private final long now;
    private final int charge;
    private final FlowRules flows;

    /** The jobs that this batch has ended. */
    final List<LedgerJob> ended = new ArrayList<>();

    AttemptRules(LedgerState state, QueueBatch batch, MemberRoles members, FlowRules flows, int charge) {
        this.flows = flows;
        this.members = members;
        this.state = state;
        this.writer = batch.writer();
        this.now = batch.time();
        this.charge = charge;
    }

    RecordVerdict apply(QueueRecord.OfAttempt record, BinaryId id) {
        LedgerJob job = state.jobs.get(record.job());
        if (job == null || job.status != LedgerJob.Status.RUNNING || job.token != record.token()) {
            return RecordVerdict.IGNORED;
        }
        LedgerWriter holder = state.writer(job.worker.orElseThrow());
        boolean isEvicted = record instanceof QueueRecord.Evict evict
                && (evict.lastBatch() == holder.lastBatch
                        || !members.rightsOf(holder.id().sender(), state.link)
                                .mayServe(job.terms().service()));
        if (!holder.id().equals(writer) && !isEvicted) {
            return RecordVerdict.IGNORED;
        }
        if (record instanceof QueueRecord.Step step) {
            return step(job, step, id);
        }
        if (record instanceof QueueRecord.Progress progress) {
            return progress(job, progress.text());
        }
        if (record instanceof QueueRecord.Spawn spawn) {
            return flows.spawn(job, spawn, id);
        }
        if (record instanceof QueueRecord.OweUndo) {
            job.undo = job.undo.equals(JobUndo.NONE) ? JobUndo.at(JobUndo.Stage.OWED) : job.undo;
            return RecordVerdict.APPLIED;
        }
        if (job.isUndoing() ? record instanceof QueueRecord.Done : record instanceof QueueRecord.Undone) {
            return RecordVerdict.IGNORED;
        }
        if (record instanceof QueueRecord.Done && !flows.hasSpaceForResultOf(job)) {
            return RecordVerdict.FULL;
        }
        holder.drop(job);
        state.clearWait(job);
        if (record instanceof QueueRecord.Done done) {
            finish(job, new RecordRef(id, state.position, done.result().file()));
            if (state.hasSecondRules
                    && job.origin().isPresent()
                    && done.result().file().isPresent()) {
                state.archive.keepResult(done.result(), holder.id().sender(), now, state.position);
            }
        } else if (job.isCancelling) {
            cancel(job);
        } else if (record instanceof QueueRecord.Undone undone) {
            endUndo(job, undone.hasUndone());
        } else if (record instanceof QueueRecord.Fail fail) {
            job.tolerance = 0;
            job.retries = job.retries.failed(now);
            if (job.retries.terms().isOnlyTimed() && !fail.isFinal()) {
                job.maxAttempts++;
            }
            fail(job, fail.code(), fail.text(), fail.isFinal(), fail.due());
        } else if (record instanceof QueueRecord.Release release) {
            release(job, release.due());
        } else if (record instanceof QueueRecord.Wait wait) {
            release(job, wait.due());
            flows.beginWait(job, wait);
        } else {
            evict(job, holder);
        }
        return RecordVerdict.APPLIED;
    }

    private RecordVerdict step(LedgerJob job, QueueRecord.Step record, BinaryId id) {
        LedgerJob.Step step = new LedgerJob.Step(
                record.name(), new RecordRef(id, state.position, record.value().file()));
        if (job.step(step.name()).isPresent() || job.steps.size() >= job.maxSteps()) {
            return RecordVerdict.IGNORED;
        }
        if (!state.space.fits(QueueShares.FOR_STEPS, step.weight(), state.position, charge)) {
            return RecordVerdict.FULL;
        }
        state.add(job, step, charge);
        job.hasStepped = true;
        job.acceptedAt = 0;
        if (!record.value().isBookkeeping()) {
            job.retries = job.retries.progressed();
        }
        state.clearWait(job);
        return RecordVerdict.APPLIED;
    }

    private RecordVerdict progress(LedgerJob job, String text) {
        if (!state.space.fits(QueueShares.FOR_NOTES, QueueSpace.weightOf(text))) {
            return RecordVerdict.FULL;
        }
        state.space.add(QueueSpace.weightOf(text) - QueueSpace.weightOf(job.progress));
        job.progress = text;
        return RecordVerdict.APPLIED;
    }

    private void evict(LedgerJob job, LedgerWriter holder) {
        boolean isBlamed = (holder.notedJobs <= 1 || job.tolerance == 1) && !job.hasStepped;
        job.tolerance = job.tolerance > 0 ? Math.max(1, (holder.notedSuspects + 1) / 2) : FIRST_TOLERANCE;
        if (!isBlamed) {
            job.maxAttempts++;
            job.uncountedAttempts++;
            job.retries = job.retries.spared();
        }
        fail(job, CallException.ABANDONED, "", false, 0);
    }

    private void fail(LedgerJob job, String code, String text, boolean isFinal, long due) {
        LedgerJob.Failure failure = new LedgerJob.Failure(job.attempts, now, code, text);
        if (job.retries.terms().period() > 0 && job.failures.size() >= MAX_TIMED_FAILURES) {
            state.space.add(-job.failures.remove(1).weight()); // the first one often tells the cause
        }
        if (state.space.fits(QueueShares.FOR_NOTES, failure.weight())) {
            state.add(job, failure);
        }
        if (!isFinal && !job.hasNoAttemptLeft()) {
            requeue(job, due);
        } else {
            job.maxAttempts = job.maxAttempts();
            failForGood(job, job.isUndoing() ? JobUndo.FAILED : code);
        }
    }

    private void failForGood(LedgerJob job, String code) {
        if (!beginsUndo(job, code)) {
            end(job, LedgerJob.Status.FAILED, code).failedTotal++;
        }
    }

    /**
     * Lets a job undo in place of its end, and returns whether it must. One without undos does so while it has open children and an
     * ancestor with undos, since that ancestor waits only for its own children.
     */
    private boolean beginsUndo(LedgerJob job, String cause) {
        boolean mustUndo = job.undo.stage() == JobUndo.Stage.OWED;
        if (job.undo.equals(JobUndo.NONE)
                && job.flow.openChildren() > 0
                && state.lineOf(job).stream().anyMatch(LedgerJob::hasUndos)) {
            cancelChildren(job);
            mustUndo = job.flow.openChildren() > 0;
        }
        if (mustUndo) {
            beginUndo(job, cause);
        }
        return mustUndo;
    }

    /** Lets a job that no writer holds wait for a worker that undoes its steps, with attempts of their own. */
    private void beginUndo(LedgerJob job, String cause) {
        job.undo = new JobUndo(JobUndo.Stage.BEGUN, cause, job.attempts, job.maxAttempts);
        job.renewAttempts();
        job.isCancelling = false;
        state.clearWait(job);
        if (job.status == LedgerJob.Status.WAITING) {
            state.serviceOf(job).wake(job);
        } else {
            requeue(job, 0);
        }
        cancelChildren(job);
    }

    /** Ends a job as it would have ended without undos. */
    private void endUndo(LedgerJob job, boolean hasUndone) {
        JobUndo undo = job.undo;
        job.undo = hasUndone ? undo.finished() : JobUndo.NONE;
        job.attempts = undo.attempts();
        job.maxAttempts = undo.maxAttempts();
        if (undo.cause().isEmpty()) {
            cancel(job);
        } else {
            failForGood(job, undo.cause());
        }
    }

    /** Prepares a forced cancel of a job and its descendants. */
    void skipUndos(LedgerJob job) {
        if (job.isUndoing() && job.status == LedgerJob.Status.RUNNING) {
            job.isCancelling = true;
        } else {
            job.undo = JobUndo.at(JobUndo.Stage.SKIPPED);
        }
        forOpenChildren(job, this::skipUndos);
    }

    private void release(LedgerJob job, long due) {
        job.tolerance = 0;
        job.attempts--;
        job.retries = job.retries.released(now);
        requeue(job, due);
        job.isAsleep = state.hasSecondRules;
    }

    private void requeue(LedgerJob job, long due) {
        job.waitFor(due);
        state.serviceOf(job).offer(job);
    }

    private void finish(LedgerJob job, RecordRef result) {
        job.result = Optional.of(result);
        end(job, LedgerJob.Status.DONE, "").doneTotal++;
        state.drop(job);
        Optional<BinaryId> key = job.key();
        if (key.isPresent() || (result.file().isPresent() && job.origin().isEmpty())) {
            state.add(
                    new DoneJob(job.id(), key, result.file(), state.position, now),
                    state.hasSecondRules && GuestKeys.isHeldBy(job));
        }
    }

    /** Cancels a waiting job or marks a running one, and so its descendants. It leaves a job alone that is undoing. */
    void cancelOrMark(LedgerJob job) {
        if (job.isUndoing() && !job.isCancelling) {
            return;
        }
        if (job.status == LedgerJob.Status.RUNNING) {
            job.isCancelling = true;
            cancelChildren(job);
        } else {
            cancel(job);
        }
    }

    private void cancelChildren(LedgerJob job) {
        forOpenChildren(job, this::cancelOrMark);
    }

    private void forOpenChildren(LedgerJob job, Consumer<LedgerJob> action) {
        if (job.flow.openChildren() > 0) {
            for (LedgerChild child : List.copyOf(job.flow.children())) {
                state.jobOf(child).filter(LedgerJob::isOpen).ifPresent(action);
            }
        }
    }

    /** Ends a job that has never started. The caller drops it. */
    void endAsReplaced(LedgerJob job, BinaryId successor) {
        job.successor = Optional.of(successor);
        end(job, LedgerJob.Status.CANCELLED, LedgerJob.REPLACED).cancelledTotal++;
    }

    /** Ends a job that no writer holds, unless it must undo first. */
    private void cancel(LedgerJob job) {
        if (beginsUndo(job, "")) {
            return;
        }
        job.undo = job.isUndoing() ? JobUndo.at(JobUndo.Stage.SKIPPED) : job.undo;
        end(job, LedgerJob.Status.CANCELLED, CallException.CANCELLED).cancelledTotal++;
        state.drop(job);
    }

    private LedgerService end(LedgerJob job, LedgerJob.Status status, String code) {
        LedgerService service = state.serviceOf(job);
        service.close(job);
        service.lastEnded = now;
        job.status = status;
        job.code = code;
        job.ended = now;
        job.endPosition = state.position;
        job.retries = JobRetries.NONE;
        job.isCancelling = false;
        ended.add(job);
        flows.report(job);
        cancelChildren(job);
        return service;
    }
}
