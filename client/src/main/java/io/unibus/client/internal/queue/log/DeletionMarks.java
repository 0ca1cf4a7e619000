package io.unibus.client.internal.queue.log;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;

/**
 * The empty values that mark the jobs of deleted conversations. The log and the archive keep such a job until its age, so each reader of jobs asks
 * here before it shows one. Thread-safe.
 */
public final class DeletionMarks {
    public static final String CODE = "conversation-deleted";

    public static final String PREFIX = "unibus/turn/deleted/";

    private final QueueLog log;

    public DeletionMarks(QueueLog log) {
        this.log = log;
    }

    /**
     * Returns whether a mark would count for a job, so that the right {@code send} hides no job that cannot be of a conversation. A job
     * of which only the result is left no longer has its group.
     */
    public static boolean canCover(LedgerJob job) {
        return !job.terms().group().isEmpty()
                || job.origin().isPresent()
                || job.source().record().position() == 0;
    }

    /** Returns whether a job is of a deleted conversation, as far as this client has read the log. */
    public boolean cover(LedgerJob job) {
        return canCover(job) && has(job.id());
    }

    /** Returns the name of the value that marks a job. */
    public static String nameFor(BinaryId job) {
        return PREFIX + job;
    }

    public boolean has(BinaryId job) {
        synchronized (log.live()) {
            return log.live().state().value(nameFor(job)).isPresent();
        }
    }

    /** Throws {@link #errorOf} for a job of a deleted conversation. */
    public void requireShown(LedgerJob job) {
        if (cover(job)) {
            throw errorOf(job);
        }
    }

    public static CallException errorOf(LedgerJob job) {
        return new CallException(
                CODE,
                "the conversation of job " + job.id() + " was deleted, so its contents are no longer shown: "
                        + (job.isOpen() ? "its submitter or a manager can cancel it" : "send a new message"));
    }
}
