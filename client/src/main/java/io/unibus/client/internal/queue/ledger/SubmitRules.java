package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.protocol.Endpoint;
import java.util.List;
import java.util.Optional;

/** The rules by which submissions and ticks add jobs, within one batch. */
final class SubmitRules {
    private final LedgerState state;
    private final Endpoint sender;
    private final MemberRoles members;
    private final AttemptRules attempts;
    private final long now;
    private final int charge;

    /** True after a job that did not fit, so that no later one overtakes it. */
    private boolean isFull;

    /** True after a key that did not fit. Jobs without keys still pass. */
    private boolean lacksKeys;

    SubmitRules(LedgerState state, QueueBatch batch, MemberRoles members, AttemptRules attempts, int charge) {
        this.state = state;
        this.sender = batch.writer().sender();
        this.members = members;
        this.attempts = attempts;
        this.now = batch.time();
        this.charge = charge;
    }

    JobSource sourceOf(QueueRecord.Submit job, BinaryId id) {
        return new JobSource(
                sender,
                job.terms(),
                new RecordRef(id, state.position, job.content().file()));
    }

    RecordVerdict submit(QueueRecord.Submit record, BinaryId id) {
        JobSource source = sourceOf(record, id);
        BinaryId earlier = holderOfKey(source)
                .or(() -> rivalOf(source, BusyRule.SKIP).map(LedgerJob::id))
                .orElse(id);
        if (isKnown(earlier)) {
            return new RecordVerdict(RecordVerdict.Kind.DUPLICATE, List.of(earlier));
        }
        Optional<LedgerJob> replaced = rivalOf(source, BusyRule.REPLACE).filter(SubmitRules::isReplaceable);
        LedgerJob job =
                new LedgerJob(id, source, "", replaced.map(LedgerJob::submitted).orElse(now));
        boolean hasKey = !record.terms().key().isEmpty();
        job.isKeyShared = hasKey
                && state.hasSecondRules
                && members.manages(sender, record.terms().service(), state.link);
        isFull = isFull || !fits(job);
        lacksKeys = lacksKeys || (hasKey && !isFull && !makeSpaceForKeyOf(job));
        if (isFull || (hasKey && lacksKeys)) {
            return RecordVerdict.FULL;
        }
        long maxDelay = record.terms().team().maxDelay();
        job.waitFor(maxDelay == 0 ? record.due() : Math.min(record.due(), job.submitted() + maxDelay));
        // The successor keeps the place of the job and the turn of its tenant, or steady replacements would starve it
        // in a backlog.
        replaced.ifPresent(old -> {
            attempts.endAsReplaced(old, id);
            job.order = old.order;
        });
        state.add(job, charge);
        replaced.ifPresent(state::drop);
        return new RecordVerdict(RecordVerdict.Kind.APPLIED, List.of(id));
    }

    private boolean makeSpaceForKeyOf(LedgerJob job) {
        return (job.isKeyShared || state.makeSpaceForGuest(now)) && state.makeSpaceForKey(now);
    }

    private Optional<BinaryId> holderOfKey(JobSource source) {
        List<BinaryId> keys = state.keysThatBind(source.terms(), sender);
        keys.forEach(key -> state.jobOfKey(key).ifPresent(job -> state.dropIfOld(job, now)));
        return keys.stream().flatMap(key -> state.jobOfKey(key).stream()).findFirst();
    }

    /** Returns the youngest job of the group of a new one that has this option. */
    private Optional<LedgerJob> rivalOf(JobSource next, BusyRule option) {
        if (next.terms().team().ifBusy() != option) {
            return Optional.empty();
        }
        return Optional.ofNullable(state.services.get(next.terms().service()))
                .flatMap(service -> service.lastOf(next.terms().group()))
                .filter(last -> !last.isStopping())
                .filter(last -> members.areOneTeam(
                        last.source().submitter(),
                        next.submitter(),
                        next.terms().service(),
                        state.link));
    }

    /** Returns false also for a job with a signal, which its successor would lack. */
    private static boolean isReplaceable(LedgerJob job) {
        return job.token == 0 && job.terms().team().ifBusy() == BusyRule.REPLACE && job.flow.isEmpty();
    }

    private boolean isKnown(BinaryId job) {
        return state.jobs.containsKey(job) || state.done.containsKey(job);
    }

    private boolean fits(LedgerJob job) {
        return state.space.fits(
                QueueShares.FOR_JOBS,
                job.weight() + LedgerTenant.weightOf(job.terms().team().tenant()),
                job.source().record().position(),
                charge);
    }

    RecordVerdict tick(QueueRecord.Tick tick) {
        LedgerSchedule schedule = state.schedules.get(tick.name());
        if (schedule == null
                || !schedule.source().record().id().equals(tick.schedule())
                || schedule.next() != tick.time()
                || tick.time() > now
                || tick.next() <= tick.time()
                || isKnown(tick.job())) {
            return RecordVerdict.IGNORED;
        }
        JobSource source = schedule.source();
        if (members.rightsOf(source.submitter(), state.link)
                        .mayCall(source.terms().service())
                && rivalOf(source, BusyRule.SKIP).isEmpty()) {
            LedgerJob job = new LedgerJob(tick.job(), source, schedule.name(), tick.time());
            if (!fits(job)) {
                return RecordVerdict.FULL;
            }
            job.waitFor(0);
            state.add(job, charge);
        }
        state.schedules.put(schedule.name(), schedule.at(tick.next()));
        return RecordVerdict.APPLIED;
    }
}
