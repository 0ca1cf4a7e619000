package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.Optional;

/** The parts through which workers and the program's requests use the log of one queue. */
public record QueueLog(
        QueueHost host,
        LiveLedger live,
        QueueReader reader,
        QueueWriter writer,
        FrameCache records,
        EndedJobs ended,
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
        }
        return record instanceof QueueRecord.Submit submit
                        && signed.sender().equals(job.source().submitter())
                        && submit.terms().equals(job.terms())
                        && signed.rights().mayCall(job.terms().service())
                ? Optional.of(submit)
                : Optional.empty();
    }
}
