package io.unibus.client.internal.job.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.call.HandlerErrors;
import io.unibus.client.job.IncomingJob;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.JobHandler;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.MessageLimits;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a handler, which can be cancelled. Thread-safe. */
final class JobRun {
    private final RecordOrigin origin;
    private final int attempt;
    private final long ticket;

    @GuardedBy("this")
    private JobRecord.Done result;

    @GuardedBy("this")
    private @Nullable Thread thread;

    @GuardedBy("this")
    private boolean isCancelled;

    JobRun(RecordOrigin origin, int attempt, long ticket) {
        this.origin = origin;
        this.attempt = attempt;
        this.ticket = ticket;
        this.result = new JobRecord.Done(origin.id(), ticket, Optional.empty(), MessageType.TEXT, new byte[0]);
    }

    /** Runs the handler on the calling thread, and returns its outcome; empty when it was cancelled. */
    Optional<JobRecord.Done> run(JobHandler handler, JobRecord.Job job, Consumer<Throwable> onHandlerFailed) {
        synchronized (this) {
            if (isCancelled) {
                return Optional.empty();
            }
            thread = Thread.currentThread();
        }
        Optional<Throwable> thrown = thrownBy(handler, new Incoming(job));
        JobRecord.Done outcome;
        synchronized (this) {
            thread = null;
            boolean unused = Thread.interrupted();
            if (isCancelled) {
                return Optional.empty();
            }
            outcome = thrown.map(this::failure).orElse(result);
        }
        thrown.filter(failure -> !HandlerErrors.isChosen(failure) && !(failure instanceof JobFailureException))
                .ifPresent(onHandlerFailed);
        return Optional.of(outcome);
    }

    private static Optional<Throwable> thrownBy(JobHandler handler, IncomingJob job) {
        try {
            handler.handle(job);
            return Optional.empty();
        } catch (Throwable e) {
            return Optional.of(e);
        }
    }

    private JobRecord.Done failure(Throwable thrown) {
        CallException error = thrown instanceof JobFailureException chosen
                ? new CallException(chosen.code(), String.valueOf(chosen.getMessage()))
                : HandlerErrors.errorFor(thrown);
        String text = String.valueOf(error.getMessage());
        byte[] shortened = text.substring(0, Math.min(text.length(), MessageLimits.MAX_TEXT_LENGTH))
                .getBytes(StandardCharsets.UTF_8);
        return new JobRecord.Done(origin.id(), ticket, Optional.of(error.code()), MessageType.TEXT, shortened);
    }

    /** Interrupts the handler once, or keeps it from starting. */
    synchronized void cancel() {
        if (!isCancelled && thread != null) {
            thread.interrupt();
        }
        isCancelled = true;
    }

    private final class Incoming implements IncomingJob {
        private final JobRecord.Job job;

        Incoming(JobRecord.Job job) {
            this.job = job;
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
        public int attempt() {
            return attempt;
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
            synchronized (JobRun.this) {
                return isCancelled;
            }
        }

        @Override
        public void giveUp() {
            synchronized (JobRun.this) {
                isCancelled = true;
            }
        }

        @Override
        public void reply(MessageType type, byte[] bytes) {
            if (bytes.length > JobRecord.MAX_CONTENT_BYTES) {
                throw new CallException(
                        CallException.TOO_LARGE,
                        "the result has " + bytes.length + " bytes, more than " + JobRecord.MAX_CONTENT_BYTES
                                + ": reply with a place to fetch it from");
            }
            synchronized (JobRun.this) {
                result = new JobRecord.Done(origin.id(), ticket, Optional.empty(), type, bytes.clone());
            }
        }

        @Override
        public String toString() {
            return "IncomingJob[" + origin.id() + ", attempt " + attempt + "]";
        }
    }
}
