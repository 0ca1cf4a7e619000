package io.unibus.client.internal.job.history;

import io.unibus.client.internal.job.LeaseClock;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.message.JobRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * The records and times of one attempt of this client: its claim, the renewals, and its outcome. One record is on its way at a
 * time, and each may be repeated. The lease counts from the moment at which a claim was sent, so it ends before another reader
 * thinks so. Guarded by the ledger.
 */
final class JobLease {
    /** The delay after a record that was not stored, and after the first that had no effect. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** The limit of the delay after records without effect, which doubles since each of them takes space in the history. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

    /** The states, in their order. */
    enum State {
        CLAIMING,
        HELD,
        /** The handler has returned, and its outcome is not in the history yet. */
        FINISHING,
        OVER
    }

    private final JobEntry job;
    private final Endpoint self;
    private final JobRecord.Claim claim;
    private final long length;
    private State state = State.CLAIMING;
    private JobRecord next;
    private long writeAt;
    private boolean isWriting;
    private long sentAt;
    private RecordOrigin latestWhenSent;
    private long refusalDelay = RETRY_DELAY.toNanos();
    private boolean wasRead;

    /** The time at which the last claim that was read had been sent. */
    private long begunAt;

    JobLease(JobEntry job, Endpoint self, long ticket, long now) {
        this.job = job;
        this.self = self;
        this.claim = new JobRecord.Claim(job.id(), ticket, job.latest().id());
        this.length = job.lease.toNanos();
        this.next = claim;
        this.writeAt = now;
        this.latestWhenSent = job.latest();
    }

    State state() {
        return state;
    }

    long ticket() {
        return claim.ticket();
    }

    /**
     * Follows the ledger and the clock. A claim that took half its lease is renewed before the handler starts.
     *
     * @param isCurrent whether the ledger has reached the end of the history
     */
    void update(long now, boolean isCurrent) {
        boolean holds = job.isHeldBy(self, claim.ticket());
        boolean isDecided = wasRead || !job.latest().id().equals(claim.previous());
        if ((isCurrent && !holds && (isDecided || job.isOver())) || (state == State.HELD && now >= begunAt + length)) {
            state = State.OVER;
        } else if (state == State.CLAIMING && isCurrent && holds && wasRead && now < begunAt + length / 2) {
            state = State.HELD;
        }
    }

    /** Returns the record that is due. Call {@link #written} after it. */
    Optional<JobRecord> takeDue(long now) {
        if (state == State.OVER || isWriting || now < writeAt) {
            return Optional.empty();
        }
        isWriting = true;
        sentAt = now;
        latestWhenSent = job.latest();
        return Optional.of(next);
    }

    /** @param isRead whether the ledger has passed the record; if not, it may be lost */
    void written(JobRecord record, boolean isRead, long now) {
        isWriting = false;
        if (isRead && !job.isOver() && job.latest().equals(latestWhenSent)) { // the readers have refused it
            writeAt = now + refusalDelay;
            refusalDelay = Math.min(2 * refusalDelay, LONGEST_DELAY.toNanos());
        } else if (!isRead || record instanceof JobRecord.Done) {
            writeAt = now + RETRY_DELAY.toNanos();
        } else {
            wasRead = true;
            refusalDelay = RETRY_DELAY.toNanos();
            begunAt = sentAt;
            writeAt = state == State.FINISHING ? now : sentAt + length / 3;
        }
    }

    /** Stores the outcome in the background, unless the job was lost. */
    void finish(JobRecord.Done outcome, long now) {
        if (state == State.HELD) {
            state = State.FINISHING;
            next = outcome;
            writeAt = now;
        }
    }

    void giveUp() {
        state = State.OVER;
    }

    /** Returns the time at which the clock alone changes something. */
    long wakeAt() {
        long write = state == State.OVER || isWriting ? LeaseClock.NEVER : writeAt;
        return state == State.HELD ? Math.min(write, begunAt + length) : write;
    }
}
