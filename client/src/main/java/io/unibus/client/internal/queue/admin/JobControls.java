package io.unibus.client.internal.queue.admin;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.chain.OwnRights;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.inspect.JobChange;
import io.unibus.client.internal.queue.ledger.JobUndo;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.view.QueueRefusals;

/** Says to which jobs each change applies and who may make it, for single jobs and for selections. Thread-safe. */
public final class JobControls {
    private final QueueLog log;

    public JobControls(QueueLog log) {
        this.log = log;
    }

    public static QueueRecord recordOf(JobChange change, BinaryId job) {
        return switch (change) {
            case RETRY -> new QueueRecord.Retry(job);
            case FORGET -> new QueueRecord.Forget(job);
            case CANCEL -> new QueueRecord.Cancel(job);
            case RUN_NOW -> new QueueRecord.RunNow(job);
            case FORCE_CANCEL -> new QueueRecord.ForceCancel(job);
            case ACCEPT_NEW_PATH -> new QueueRecord.AcceptPath(job);
        };
    }

    /** Returns whether a change would have an effect on a job in one of its phases. Call it with the ledger's monitor. */
    public static boolean affects(JobChange change, LedgerJob job) {
        return switch (change) {
            case RETRY -> job.undo().stage() != JobUndo.Stage.FINISHED;
            case FORGET -> true;
            case CANCEL -> !job.isStopping();
            case RUN_NOW -> !job.isAsleep();
            case FORCE_CANCEL -> !job.isCancelling() || job.undo().stage() == JobUndo.Stage.OWED;
            case ACCEPT_NEW_PATH -> job.isStuck();
        };
    }

    public static boolean isOnlyForManagers(JobChange change) {
        return change == JobChange.FORCE_CANCEL || change == JobChange.ACCEPT_NEW_PATH;
    }

    /** Throws {@code queue-not-upgraded} if the queue lacks a change. */
    public void requireSupported(JobChange change) {
        if (recordOf(change, BinaryId.ZERO).needsSecondRules()) {
            log.host().requireSecondRules("ways to run a job now, force its cancel or accept its new path");
        }
    }

    /** Returns whether this member may control all jobs of a service. */
    public boolean manages(String service) {
        OwnRights own = log.host().epochs().ownRights();
        return log.host().hasSecondRules()
                ? own.granted().mayManage(service)
                : own.chain().isOwner(own.self());
    }

    public void requireManaging(String service) {
        if (!manages(service)) {
            throw log.host().epochs().ownRights().missing("manage:" + service);
        }
    }

    /** Pauses or resumes a service, and returns whether that has changed it. */
    public boolean setPaused(String service, boolean isPaused) {
        QueueRecord.Pause record = new QueueRecord.Pause(service, isPaused);
        log.host().requireSecondRules("pauses");
        requireManaging(service);
        RecordVerdict verdict = QueueRefusals.verdictOn(log, record);
        if (verdict.kind() == RecordVerdict.Kind.FULL) {
            throw QueueRefusals.noSpaceFor(log, "another service");
        }
        return QueueRefusals.isApplied(log, verdict);
    }

    /** Throws if a job is of a kind that no retry takes. Call it with the ledger's monitor. */
    public static void requireRetriable(LedgerJob job) {
        if (job.undo().stage() == JobUndo.Stage.FINISHED) {
            throw new ProblemException(
                    409,
                    "job-undone",
                    "Job " + job.id() + " has undone its steps, and never goes forward again. Submit a new job."
                            + (job.terms().key().isEmpty() ? "" : " To use its key again, forget this one first."));
        }
        if (job.origin().isPresent() && !job.isUndoing()) {
            throw new ProblemException(
                    409,
                    "job-is-child",
                    "Job " + job.id() + " is a child of job "
                            + job.origin().get().parent() + ". Retry the root job, which retries its failed children.");
        }
    }
}
