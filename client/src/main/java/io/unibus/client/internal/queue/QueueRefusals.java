package io.unibus.client.internal.queue;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;

/** Turns the ledger's verdicts on a program's records into answers and errors. */
final class QueueRefusals {
    private QueueRefusals() {}

    /** Writes one record, and returns whether it had an effect. */
    static boolean write(QueueLog log, QueueRecord record) {
        return isApplied(log, verdictOn(log, record));
    }

    static RecordVerdict verdictOn(QueueLog log, QueueRecord record) {
        return log.writer().writeAndAwait(PendingWrite.of(record)).get(0).verdict();
    }

    static ProblemException noSpaceFor(QueueLog log, String what) {
        return new ProblemException(
                409,
                "queue-full",
                "Queue " + log.host().epochs().sealingState().subject() + " has no space for " + what
                        + ". Delete values, drop failed jobs with `unibus job forget`, or move to a larger queue with `unibus job move`.");
    }

    /** @throws ProblemException {@code queue-full} or {@code job-not-yours} */
    static boolean isApplied(QueueLog log, RecordVerdict verdict) {
        return switch (verdict.kind()) {
            case APPLIED -> true;
            case IGNORED, DUPLICATE -> false;
            case DENIED ->
                throw new ProblemException(
                        403,
                        "job-not-yours",
                        "Only its submitter or an owner of the queue can change a job or a schedule. Ask one of them.");
            case FORBIDDEN -> throw log.host().epochs().ownRights().missing("call for that service");
            case FULL ->
                throw new ProblemException(
                        409,
                        "queue-full",
                        "Queue " + log.host().epochs().sealingState().subject()
                                + " has no space for the job: open and failed jobs may fill three quarters of its "
                                + log.host().policy().maxBytes()
                                + " bytes, and number about 2,000 for each MiB. Wait for the workers, drop failed jobs with `unibus job forget`, or use a larger queue.");
        };
    }
}
