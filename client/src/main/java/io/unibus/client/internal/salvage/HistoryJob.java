package io.unibus.client.internal.salvage;

import io.unibus.client.CallException;
import io.unibus.client.internal.salvage.PlacedRecord.Origin;
import io.unibus.client.job.JobInfo;
import io.unibus.protocol.message.JobRecord;
import java.util.Optional;

/** The state of one job of a history after the valid records so far, without its content and result. A job with a holder is waiting. */
final class HistoryJob {
    final Origin origin;

    /** The number of its record among all records. */
    final long number;

    private final String service;
    private final Optional<String> key;
    private final int maxAttempts;

    private JobInfo.State state = JobInfo.State.WAITING;
    private String latestRecord;
    private int attempts;
    private Optional<Origin> holder = Optional.empty();
    private long ticket;
    private Optional<Origin> outcome = Optional.empty();
    private Optional<String> error = Optional.empty();

    HistoryJob(Origin origin, long number, JobRecord.Job job) {
        this.origin = origin;
        this.number = number;
        this.service = job.service();
        this.key = job.key();
        this.maxAttempts = job.attempts();
        this.latestRecord = origin.id();
    }

    /** Applies a claim, unless it is invalid. A claim after the last attempt ends the job. */
    void claim(Origin from, JobRecord.Claim claim) {
        if (!isHeldBy(from, claim.ticket())) {
            if (!claim.previous().equals(latestRecord)) {
                return;
            }
            if (attempts >= maxAttempts) {
                end(Optional.of(CallException.ABANDONED));
                return;
            }
            attempts++;
            holder = Optional.of(from);
            ticket = claim.ticket();
        }
        latestRecord = from.id();
    }

    /** Applies an outcome, unless it is not the holder's. */
    void finish(Origin from, JobRecord.Done done) {
        if (isHeldBy(from, done.ticket())) {
            outcome = Optional.of(from);
            end(done.error());
        }
    }

    private boolean isHeldBy(Origin worker, long attempt) {
        return ticket == attempt && holder.map(Origin::sender).equals(Optional.of(worker.sender()));
    }

    void end(Optional<String> code) {
        state = code.isPresent() ? JobInfo.State.FAILED : JobInfo.State.DONE;
        error = code;
    }

    boolean isOpen() {
        return state == JobInfo.State.WAITING;
    }

    /** Returns the record with which a worker has ended the job. */
    Optional<Origin> outcome() {
        return outcome;
    }

    JobInfo info() {
        return new JobInfo(
                origin.id(),
                service,
                key,
                state,
                attempts,
                maxAttempts,
                origin.sentAt(),
                origin.sender(),
                origin.name(),
                holder.map(Origin::sender),
                holder.flatMap(Origin::name),
                error);
    }
}
