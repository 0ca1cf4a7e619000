package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.ChildOrigin;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSignal;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.Optional;
import java.util.function.Function;

/** The parts through which workers and the program's requests use the log of one queue. */
public record QueueLog(
        QueueHost host,
        LiveLedger live,
        QueueReader reader,
        QueueWriter writer,
        FrameCache records,
        EndedJobs ended,
        QueueArchive archive,
        QueueFiles files,
        QueueMembers members) {
    /** Returns the options and the content of a job, if the record is the one that the ledger describes. */
    public static Optional<QueueRecord.Submit> submissionOf(LedgerJob job, FrameCache.SignedRecord signed) {
        QueueRecord record = signed.record();
        if (!job.schedule().isEmpty()) {
            record = record instanceof QueueRecord.Schedule schedule
                            && schedule.name().equals(job.schedule())
                    ? schedule.job()
                    : null;
        } else if (job.origin().isPresent()) {
            record = record instanceof QueueRecord.Spawn spawn
                            && ChildOrigin.of(spawn).equals(job.origin().get())
                    ? spawn.child()
                    : null;
        }
        return record instanceof QueueRecord.Submit submit
                        && signed.sender().equals(job.source().submitter())
                        && submit.terms().equals(job.terms())
                        && signed.rights().mayCall(job.terms().service())
                ? Optional.of(submit)
                : Optional.empty();
    }

    /** Returns the content of a value, if the record is the one that the ledger describes. */
    public static Optional<QueueContent> contentOf(LedgerValue value, FrameCache.SignedRecord signed) {
        return signed.record() instanceof QueueRecord.Value put
                        && put.name().equals(value.name())
                        && signed.sender().equals(value.writer())
                        && signed.rights().maySend()
                ? put.content()
                : Optional.empty();
    }

    /** Returns the value of a step, if a worker of the job's service has signed it for this job and name. */
    public static Optional<QueueContent> valueOf(LedgerJob job, String step, FrameCache.SignedRecord signed) {
        return signed.record() instanceof QueueRecord.Step stored
                        && stored.job().equals(job.id())
                        && stored.name().equals(step)
                        && signed.rights().mayServe(job.terms().service())
                ? Optional.of(stored.value())
                : Optional.empty();
    }

    /** Returns whether a record is the signal that the ledger describes, as its sender has signed it for this job. */
    public static boolean isSignal(LedgerJob job, LedgerSignal signal, FrameCache.SignedRecord signed) {
        return signed.record() instanceof QueueRecord.Signal sent
                && sent.job().equals(job.id())
                && sent.name().equals(signal.name())
                && signed.sender().equals(signal.sender())
                && signed.rights().mayCall(job.terms().service());
    }

    /** Reads the ledger once it has all that the log has now. */
    public <T> T atEnd(Function<LedgerState, T> query) {
        while (true) {
            reader.awaitEnd();
            synchronized (live) {
                if (live.isCurrent()) {
                    return query.apply(live.state());
                }
            }
        }
    }
}
