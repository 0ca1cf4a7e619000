package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberRights;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Decides whether the sender of a batch has the right for each of its records. */
public final class RecordRights {
    private final Endpoint sender;
    private final MemberRights rights;

    /** @param highest the highest link, that of this batch included */
    public RecordRights(QueueBatch batch, MemberRoles members, long highest) {
        this.sender = batch.writer().sender();
        this.rights = members.rightsOf(sender, batch.link()).commonWith(members.rightsOf(sender, highest));
    }

    /** Returns whether a record may apply. One that names no known job or schedule may, and has no effect. */
    public boolean permits(
            QueueRecord record, Function<BinaryId, Optional<JobSource>> jobs, Map<String, LedgerSchedule> schedules) {
        if (rights.equals(MemberRights.ALL)) {
            return true;
        }
        Function<String, Stream<JobSource>> schedule =
                name -> Stream.ofNullable(schedules.get(name)).map(LedgerSchedule::source);
        if (record instanceof QueueRecord.Submit job) {
            return rights.mayCall(job.terms().service());
        } else if (record instanceof QueueRecord.Take take) {
            return rights.mayServe(take.service());
        } else if (record instanceof QueueRecord.Spawn spawn) {
            return rights.mayCall(spawn.child().terms().service())
                    && jobs.apply(spawn.job()).stream().allMatch(this::serves);
        } else if (record instanceof QueueRecord.Signal signal) {
            return jobs.apply(signal.job()).stream().allMatch(this::calls);
        } else if (record instanceof QueueRecord.Value) {
            return rights.maySend();
        } else if (record instanceof QueueRecord.OfAttempt attempt) {
            return attempt instanceof QueueRecord.Release
                    || jobs.apply(attempt.job()).stream()
                            .allMatch(job -> serves(job) || (attempt instanceof QueueRecord.Evict && isOwn(job)));
        } else if (record instanceof QueueRecord.Pause pause) {
            return rights.mayManage(pause.service());
        } else if (record instanceof QueueRecord.ForceCancel || record instanceof QueueRecord.AcceptPath) {
            return jobs.apply(((QueueRecord.Control) record).job()).stream()
                    .allMatch(job -> rights.mayManage(job.terms().service()));
        } else if (record instanceof QueueRecord.Control control) {
            return !(control instanceof QueueRecord.Retry)
                    || jobs.apply(control.job()).stream().allMatch(this::calls);
        } else if (record instanceof QueueRecord.Schedule next) {
            return rights.mayCall(next.job().terms().service())
                    && schedule.apply(next.name()).allMatch(old -> isOwn(old) || calls(old));
        } else if (record instanceof QueueRecord.Unschedule removal) {
            return schedule.apply(removal.name()).allMatch(old -> isOwn(old) || calls(old));
        } else if (record instanceof QueueRecord.Tick tick) {
            return schedule.apply(tick.name()).allMatch(this::serves);
        }
        boolean isUpkeep = record instanceof QueueRecord.Sweep
                || record instanceof QueueRecord.Archive
                || record instanceof QueueRecord.ShrinkArchive;
        return isUpkeep && rights.mayServeAny();
    }

    private boolean isOwn(JobSource job) {
        return job.submitter().equals(sender);
    }

    private boolean calls(JobSource job) {
        return rights.mayCall(job.terms().service());
    }

    private boolean serves(JobSource job) {
        return rights.mayServe(job.terms().service());
    }
}
