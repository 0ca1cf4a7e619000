package io.unibus.client.internal.queue.ledger;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules for the records about running jobs, and for the ends of jobs, within one batch. */
final class AttemptRules {
    private static final int FIRST_TOLERANCE = 1_024;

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
            return step(
                    job,
                    new LedgerJob.Step(
                            step.name(),
                            new RecordRef(id, state.position, step.value().file())));
        }
        if (record instanceof QueueRecord.Progress progress) {
            return progress(job, progress.text());
        }
        if (record instanceof QueueRecord.Spawn spawn) {
            return flows.spawn(job, spawn, id);
        }
        if (record instanceof QueueRecord.Done && !flows.hasSpaceForResultOf(job)) {
            return RecordVerdict.FULL;
        }
        holder.drop(job);
        if (record instanceof QueueRecord.Done done) {
            finish(job, new RecordRef(id, state.position, done.result().file()));
        } else if (job.isCancelling) {
            cancel(job);
        } else if (record instanceof QueueRecord.Fail fail) {
            job.tolerance = 0;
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

    private RecordVerdict step(LedgerJob job, LedgerJob.Step step) {
        if (job.step(step.name()).isPresent() || job.steps.size() >= QueueLimits.MAX_STEPS) {
            return RecordVerdict.IGNORED;
        }
        if (!state.space.fits(QueueShares.FOR_STEPS, step.weight(), state.position, charge)) {
            return RecordVerdict.FULL;
        }
        state.add(job, step, charge);
        job.hasStepped = true;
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
        }
        fail(job, CallException.ABANDONED, "", false, 0);
    }

    private void fail(LedgerJob job, String code, String text, boolean isFinal, long due) {
        LedgerJob.Failure failure = new LedgerJob.Failure(job.attempts, now, code, text);
        if (state.space.fits(QueueShares.FOR_NOTES, failure.weight())) {
            state.add(job, failure);
        }
        if (isFinal || job.hasNoAttemptLeft()) {
            end(job, LedgerJob.Status.FAILED, code).failedTotal++;
        } else {
            requeue(job, due);
        }
    }

    private void release(LedgerJob job, long due) {
        job.tolerance = 0;
        job.attempts--;
        requeue(job, due);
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
            state.add(new DoneJob(job.id(), key, result.file(), state.position, now));
        }
    }

    /** Cancels a waiting job or marks a running one, and so its descendants. */
    void cancelOrMark(LedgerJob job) {
        if (job.status == LedgerJob.Status.RUNNING) {
            job.isCancelling = true;
            cancelChildren(job);
        } else {
            cancel(job);
        }
    }

    private void cancelChildren(LedgerJob job) {
        if (job.flow.openChildren() > 0) {
            for (LedgerChild child : List.copyOf(job.flow.children())) {
                state.jobOf(child).filter(LedgerJob::isOpen).ifPresent(this::cancelOrMark);
            }
        }
    }

    /** Ends a job that no writer holds. */
    private void cancel(LedgerJob job) {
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
        job.isCancelling = false;
        ended.add(job);
        flows.report(job);
        cancelChildren(job);
        return service;
    }
}
