package io.unibus.client.internal.job.history;

import io.unibus.client.CallException;
import io.unibus.client.job.JobInfo;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.message.JobRecord;
import java.time.Duration;
import java.util.Optional;

/** The state of one job after the valid records so far, without its content and result. Guarded by its ledger. */
final class JobEntry {
    /** The name under which a submitter finds its job again. */
    record Key(Endpoint submitter, String service, String name) {}

    final String service;
    final Optional<Key> key;
    final Duration lease;
    final int maxAttempts;

    private RecordOrigin origin;
    private JobInfo.State state = JobInfo.State.WAITING;
    private RecordOrigin latest;
    private long latestReadAt;
    private int attempts;
    private Optional<RecordOrigin> holder = Optional.empty();
    private long ticket;
    private boolean hasOutcome;
    private Optional<String> error = Optional.empty();

    JobEntry(RecordOrigin origin, JobRecord.Job job, long now) {
        this.origin = origin;
        this.service = job.service();
        this.key = job.key().map(name -> new Key(origin.sender(), job.service(), name));
        this.lease = job.lease();
        this.maxAttempts = job.attempts();
        this.latest = origin;
        this.latestReadAt = now;
    }

    String id() {
        return origin.id();
    }

    RecordOrigin origin() {
        return origin;
    }

    /** Forgets all records but the job's own, which a history that went back may have at another position. */
    void reset(RecordOrigin own, long now) {
        origin = own;
        state = JobInfo.State.WAITING;
        latest = origin;
        latestReadAt = now;
        attempts = 0;
        holder = Optional.empty();
        hasOutcome = false;
        error = Optional.empty();
    }

    /** Applies a claim to an open job, unless it is invalid. A claim after the last attempt ends the job. */
    void claim(RecordOrigin from, JobRecord.Claim claim, long now) {
        if (!isHeldBy(from.sender(), claim.ticket())) {
            if (!claim.previous().equals(latest.id())) {
                return;
            }
            if (hasNoAttemptLeft()) {
                end(JobInfo.State.FAILED, Optional.of(CallException.ABANDONED));
                return;
            }
            state = JobInfo.State.RUNNING;
            attempts++;
            holder = Optional.of(from);
            ticket = claim.ticket();
        }
        latest = from;
        latestReadAt = now;
    }

    /** Applies an outcome to an open job, unless it is not the holder's. */
    void finish(RecordOrigin from, JobRecord.Done done) {
        if (isHeldBy(from.sender(), done.ticket())) {
            latest = from;
            hasOutcome = true;
            end(done.error().isPresent() ? JobInfo.State.FAILED : JobInfo.State.DONE, done.error());
        }
    }

    void expire() {
        end(JobInfo.State.EXPIRED, Optional.of(CallException.EXPIRED));
    }

    private void end(JobInfo.State last, Optional<String> code) {
        state = last;
        error = code;
    }

    boolean isOver() {
        return state != JobInfo.State.WAITING && state != JobInfo.State.RUNNING;
    }

    boolean hasExpired() {
        return state == JobInfo.State.EXPIRED;
    }

    /** Returns whether a worker has ended it, so that {@link #latest} is its outcome. */
    boolean hasOutcome() {
        return hasOutcome;
    }

    boolean isHeldBy(Endpoint worker, long attempt) {
        return state == JobInfo.State.RUNNING
                && ticket == attempt
                && holder.orElseThrow().sender().equals(worker);
    }

    boolean hasNoAttemptLeft() {
        return attempts >= maxAttempts;
    }

    int attempts() {
        return attempts;
    }

    /** Returns the latest valid record. */
    RecordOrigin latest() {
        return latest;
    }

    /** Returns the time from which on this client may claim it. Only a silence since {@code listeningSince} is the holder's. */
    long freeAt(long listeningSince) {
        return holder.isEmpty() ? latestReadAt : Math.max(latestReadAt, listeningSince) + lease.toNanos();
    }

    JobInfo info() {
        return new JobInfo(
                id(),
                service,
                key.map(Key::name),
                state,
                attempts,
                maxAttempts,
                origin.sentAt(),
                origin.sender(),
                origin.name(),
                holder.map(RecordOrigin::sender),
                holder.flatMap(RecordOrigin::name),
                error);
    }
}
