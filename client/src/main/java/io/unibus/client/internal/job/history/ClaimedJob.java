package io.unibus.client.internal.job.history;

import io.unibus.client.CallException;
import io.unibus.client.internal.job.HandlerRun;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.relay.SettlingJob;
import io.unibus.client.job.IncomingJob;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A job as its handler sees it. Thread-safe. */
record ClaimedJob(RecordOrigin origin, JobRecord.Job job, int attempt, HandlerRun run)
        implements IncomingJob, SettlingJob {
    /** Returns the only reason for which a run in a history is cancelled. */
    static CallException lost() {
        return new CallException(CallException.CANCELLED, "this worker has lost the job");
    }

    @Override
    public CompletableFuture<Boolean> settled() {
        return run.settled();
    }

    @Override
    public String id() {
        return origin.id();
    }

    @Override
    public String service() {
        return job.service();
    }

    @Override
    public Endpoint submitter() {
        return origin.sender();
    }

    @Override
    public Optional<MemberName> submitterName() {
        return origin.name();
    }

    @Override
    public MessageType type() {
        return job.type();
    }

    @Override
    public byte[] bytes() {
        return job.content().clone();
    }

    @Override
    public boolean isCancelled() {
        return run.cancellation().isPresent();
    }

    @Override
    public Duration lease() {
        return job.lease();
    }

    @Override
    public void giveUp() {
        run.discard(lost());
    }

    @Override
    public void reply(MessageType type, byte[] bytes) {
        run.reply(new QueueContent(type, HandlerRun.copyOfValue(bytes)));
    }

    @Override
    public String toString() {
        return "IncomingJob[" + origin.id() + ", attempt " + attempt + "]";
    }
}
