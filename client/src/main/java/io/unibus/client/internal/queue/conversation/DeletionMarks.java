package io.unibus.client.internal.queue.conversation;

import io.unibus.client.CallException;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The empty values that mark the jobs of deleted conversations. The log keeps such a job until it is trimmed, so each reader of jobs asks
 * here before it shows one. Thread-safe.
 */
public final class DeletionMarks {
    static final String CODE = "conversation-deleted";

    private static final String PREFIX = TurnName.ROOT + "deleted/";
    private static final Pattern FORM = Pattern.compile(PREFIX + "[0-9a-f]{32}");
    private static final QueueContent EMPTY = new QueueContent(TurnValues.TYPE, new byte[0]);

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

    private boolean has(BinaryId job) {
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
                        + (job.isOpen() ? "its submitter or an owner can cancel it" : "send a new message"));
    }

    /**
     * Marks jobs, and returns those for which the queue has no space.
     *
     * @throws ProblemException {@code right-missing}
     */
    List<BinaryId> put(Collection<BinaryId> jobs) {
        List<BinaryId> unmarked = jobs.stream().filter(job -> !has(job)).toList();
        List<BinaryId> refused = new ArrayList<>();
        for (int start = 0; start < unmarked.size(); start += TurnValues.BATCH) {
            List<BinaryId> batch = unmarked.subList(start, Math.min(unmarked.size(), start + TurnValues.BATCH));
            PendingWrite write = new PendingWrite();
            batch.forEach(job -> write.offer(
                    new QueueRecord.Value(nameFor(job), Optional.empty(), Optional.of(EMPTY)),
                    QueueBatch.MAX_RECORD_BYTES));
            List<PendingWrite.Effect> effects = log.writer().writeAndAwait(write);
            for (int i = 0; i < batch.size(); i++) {
                RecordVerdict.Kind kind = effects.get(i).verdict().kind();
                if (kind == RecordVerdict.Kind.FORBIDDEN) {
                    throw log.host().epochs().ownRights().missing("send");
                } else if (kind == RecordVerdict.Kind.FULL) {
                    refused.add(batch.get(i));
                }
            }
        }
        return refused;
    }

    /** Returns the marks whose jobs the log had dropped at a time. It is trimmed late, so they last twice as long as an ended job. */
    List<LedgerValue> expiredAt(long time) {
        long limit = time - 2 * log.host().policy().maxAge().toMillis();
        synchronized (log.live()) {
            return log.live().state().valuesWith(PREFIX).stream()
                    .filter(mark ->
                            mark.version() <= limit && FORM.matcher(mark.name()).matches())
                    .filter(mark -> log.ended()
                            .known(BinaryId.parse(mark.name().substring(PREFIX.length())))
                            .filter(job -> job.isOpen() || job.ended() > limit)
                            .isEmpty())
                    .toList();
        }
    }
}
