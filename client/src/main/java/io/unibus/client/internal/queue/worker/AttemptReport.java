package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.metrics.AttemptMeter;
import io.unibus.client.internal.queue.metrics.AttemptMeter.Outcome;
import io.unibus.client.internal.queue.record.QueueRecord;

/** Tells the meter of the start and the end of an attempt. Call it with the ledger's monitor. */
final class AttemptReport {
    private AttemptReport() {}

    /** Notes the job's wait, unless a signal or a manager has woken it after an earlier run. The ledger lacks the time of that. */
    static void begun(AttemptMeter meter, LedgerJob job, long now) {
        if (job.token() == 1 || job.due() > job.submitted()) {
            meter.waited(job.terms().service(), now - Math.max(job.submitted(), job.due()));
        }
    }

    static void ended(AttemptMeter meter, LedgerJob job, QueueRecord end, long nanos) {
        meter.ended(job.terms().service(), outcomeOf(end), codeOf(end), nanos);
    }

    private static String codeOf(QueueRecord end) {
        if (end instanceof QueueRecord.Fail fail) {
            return fail.code();
        }
        return end instanceof QueueRecord.Evict ? CallException.ABANDONED : "";
    }

    private static Outcome outcomeOf(QueueRecord end) {
        if (end instanceof QueueRecord.Done) {
            return Outcome.DONE;
        }
        if (end instanceof QueueRecord.Fail fail) {
            return fail.isFinal() ? Outcome.FAILED : Outcome.RETRIED;
        }
        if (end instanceof QueueRecord.Evict) {
            return Outcome.RETRIED;
        }
        if (end instanceof QueueRecord.Undone) {
            return Outcome.UNDONE;
        }
        boolean isParked = end instanceof QueueRecord.Wait
                || (end instanceof QueueRecord.Release release && release.due() > PastDue.DIED_IDLE);
        return isParked ? Outcome.PARKED : Outcome.INTERRUPTED;
    }
}
