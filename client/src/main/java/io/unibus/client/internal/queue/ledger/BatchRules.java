package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the records of one batch that counts. */
final class BatchRules {
    private final LedgerState state;
    private final QueueBatch batch;
    private final Endpoint sender;
    private final MemberRoles members;
    private final int charge;
    private final LedgerWriter writer;
    private final AttemptRules attempts;
    private final FlowRules flows;
    private final SubmitRules submissions;
    private final RecordRights rights;
    private boolean hasSwept;

    BatchRules(LedgerState state, QueueBatch batch, MemberRoles members, int charge) {
        this.state = state;
        this.batch = batch;
        this.sender = batch.writer().sender();
        this.members = members;
        this.rights = new RecordRights(batch, members, state.link);
        this.charge = charge;
        this.writer = state.writer(batch.writer());
        this.flows = new FlowRules(state, batch, charge);
        this.attempts = new AttemptRules(state, batch, members, flows, charge);
        this.submissions = new SubmitRules(state, batch, members, attempts, charge);
    }

    List<RecordVerdict> apply() {
        state.writers.put(writer.id(), writer);
        writer.lastBatch = batch.number();
        writer.lastPosition = state.position;
        List<RecordVerdict> verdicts = new ArrayList<>();
        boolean hasWorked = false;
        for (QueueRecord record : batch.records()) {
            int held = writer.held().size();
            verdicts.add(apply(record, batch.ids().get(verdicts.size())));
            hasWorked |= held != writer.held().size() && !(record instanceof QueueRecord.Evict);
        }
        if (hasWorked) {
            writer.noteLoad();
        }
        return verdicts;
    }

    boolean hasSwept() {
        return hasSwept;
    }

    List<LedgerJob> ended() {
        return attempts.ended;
    }

    private RecordVerdict apply(QueueRecord record, BinaryId id) {
        if (!rights.permits(record, job -> state.job(job).map(LedgerJob::source), state.schedules)) {
            return RecordVerdict.FORBIDDEN;
        } else if (record instanceof QueueRecord.Submit job) {
            return submissions.submit(job, id);
        } else if (record instanceof QueueRecord.Take take) {
            return take(take);
        } else if (record instanceof QueueRecord.OfAttempt attempt) {
            return attempts.apply(attempt, id);
        } else if (record instanceof QueueRecord.Control control) {
            return state.job(control.job()).map(job -> control(control, job)).orElse(RecordVerdict.IGNORED);
        } else if (record instanceof QueueRecord.Schedule schedule) {
            return schedule(schedule, id);
        } else if (record instanceof QueueRecord.Unschedule unschedule) {
            return unschedule(unschedule.name());
        } else if (record instanceof QueueRecord.Tick tick) {
            return submissions.tick(tick);
        } else if (record instanceof QueueRecord.Sweep) {
            return sweep();
        } else if (record instanceof QueueRecord.Signal signal) {
            return state.job(signal.job())
                    .map(job -> flows.signal(job, signal, id))
                    .orElse(RecordVerdict.IGNORED);
        } else if (record instanceof QueueRecord.Value value) {
            return flows.value(value, id);
        } else if (record instanceof QueueRecord.Pause pause) {
            return pause(pause);
        } else if (record instanceof QueueRecord.Archive archive) {
            return archive(archive);
        } else if (record instanceof QueueRecord.ShrinkArchive shrink) {
            return state.archive.shrink(shrink.keptBytes(), batch.time());
        }
        throw new IllegalStateException(
                "the ledger has no rule for " + record.getClass().getSimpleName());
    }

    private RecordVerdict take(QueueRecord.Take take) {
        LedgerService service = state.services.get(take.service());
        List<BinaryId> taken = service == null ? List.of() : service.take(take, writer, batch.time());
        for (BinaryId id : taken) {
            LedgerJob job = state.job(id).orElseThrow();
            state.setWait(job, 0, state.hasSecondRules && job.isStuck() ? job.flow.label : "");
        }
        return new RecordVerdict(RecordVerdict.Kind.APPLIED, taken);
    }

    private boolean controls(JobSource source) {
        return source.submitter().equals(sender)
                || members.manages(sender, source.terms().service(), state.link);
    }

    /** Lets any member take over from a former one, as a worker does that stores its predecessor's schedules at its start. */
    private boolean controls(LedgerSchedule schedule) {
        return controls(schedule.source())
                || members.roleOf(schedule.source().submitter(), state.link).isEmpty();
    }

    private RecordVerdict control(QueueRecord.Control record, LedgerJob job) {
        boolean skipsUndos = record instanceof QueueRecord.Forget && job.isUndoing();
        if (skipsUndos ? !members.manages(sender, job.terms().service(), state.link) : !controls(job.source())) {
            return RecordVerdict.DENIED;
        }
        if (!canTake(job, record)) {
            return RecordVerdict.IGNORED;
        }
        if (record instanceof QueueRecord.Forget) {
            state.drop(job);
        } else if (record instanceof QueueRecord.Retry) {
            retry(job);
        } else if (record instanceof QueueRecord.Cancel || record instanceof QueueRecord.ForceCancel) {
            cancel(job, record instanceof QueueRecord.ForceCancel);
        } else {
            job.acceptedAt = record instanceof QueueRecord.AcceptPath ? job.token : job.acceptedAt;
            if (job.status == LedgerJob.Status.WAITING) {
                state.serviceOf(job).wake(job);
            }
        }
        return RecordVerdict.APPLIED;
    }

    private static boolean canTake(LedgerJob job, QueueRecord.Control record) {
        if (record instanceof QueueRecord.Retry) {
            return !job.isOpen() && (job.isUndoing() || (job.origin().isEmpty() && !job.undo.hasBegun()));
        }
        if (record instanceof QueueRecord.RunNow) {
            return job.status == LedgerJob.Status.WAITING;
        }
        return job.isOpen() != (record instanceof QueueRecord.Forget);
    }

    private void cancel(LedgerJob job, boolean isForced) {
        if (state.hasSecondRules && (isForced || !job.isStopping())) {
            job.cancelledBy = Optional.of(sender);
        }
        if (isForced) {
            attempts.skipUndos(job);
        }
        attempts.cancelOrMark(job);
    }

    private void retry(LedgerJob job) {
        job.waitFor(0);
        job.renewAttempts();
        job.tolerance = 0;
        job.ended = 0;
        job.code = "";
        state.append(job);
        if (!job.isUndoing()) {
            flows.reopenChildren(job).forEach(this::retry);
        }
    }

    private RecordVerdict schedule(QueueRecord.Schedule record, BinaryId id) {
        Optional<LedgerSchedule> old = Optional.ofNullable(state.schedules.get(record.name()));
        if (old.isPresent() && !controls(old.get())) {
            return RecordVerdict.DENIED;
        }
        // A program that stores its schedule at each start must neither lose a tick nor repeat one.
        long next = old.filter(
                        same -> same.cron().equals(record.cron()) && same.zone().equals(record.zone()))
                .map(LedgerSchedule::next)
                .orElse(record.job().due());
        LedgerSchedule schedule = new LedgerSchedule(
                record.name(), record.cron(), record.zone(), next, submissions.sourceOf(record.job(), id));
        // Nor must it fail on a full queue, which it may be about to drain.
        int share = old.isPresent() ? QueueShares.FOR_STEPS : QueueShares.FOR_JOBS;
        if (!state.space.fits(share, schedule.weight(), state.position, charge)) {
            return RecordVerdict.FULL;
        }
        old.ifPresent(state::drop);
        state.add(schedule, charge);
        return RecordVerdict.APPLIED;
    }

    private RecordVerdict unschedule(String name) {
        LedgerSchedule schedule = state.schedules.get(name);
        if (schedule == null) {
            return RecordVerdict.IGNORED;
        }
        if (!controls(schedule)) {
            return RecordVerdict.DENIED;
        }
        state.drop(schedule);
        return RecordVerdict.APPLIED;
    }

    private RecordVerdict pause(QueueRecord.Pause record) {
        boolean isPaused = Optional.ofNullable(state.services.get(record.service()))
                .flatMap(LedgerService::pause)
                .isPresent();
        if (isPaused == record.isPaused()) {
            return RecordVerdict.IGNORED;
        }
        if (!state.services.containsKey(record.service())
                && !state.space.fits(QueueShares.FOR_NOTES, LedgerService.WEIGHT)) {
            return RecordVerdict.FULL;
        }
        state.addService(record.service()).pause =
                isPaused ? Optional.empty() : Optional.of(new ServicePause(sender, batch.time()));
        return RecordVerdict.APPLIED;
    }

    private RecordVerdict archive(QueueRecord.Archive record) {
        if (!state.cuts.contains(record.cut())) {
            return RecordVerdict.IGNORED;
        }
        RecordVerdict verdict = state.archive.add(record, sender, batch.time());
        state.archive.passEmpty(state.lastCut().position());
        return verdict;
    }

    private RecordVerdict sweep() {
        hasSwept = true;
        long now = batch.time();
        List.copyOf(state.jobs.keySet()).forEach(job -> state.dropIfOld(job, now));
        List.copyOf(state.done.keySet()).forEach(job -> state.dropIfOld(job, now));
        state.archive.dropEndedBy(now - state.maxAge);
        state.services.values().forEach(service -> service.tenants.dropIdle(now));
        int before = state.services.size();
        state.services
                .values()
                .removeIf(service -> service.isUnused() && state.isOld(service.idleSince(state.maxAge), now));
        state.space.add((state.services.size() - before) * LedgerService.WEIGHT);
        return RecordVerdict.APPLIED;
    }
}
