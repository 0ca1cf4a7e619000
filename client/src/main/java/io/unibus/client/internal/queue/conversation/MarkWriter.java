package io.unibus.client.internal.queue.conversation;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.DeletionMarks;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Writes the {@link DeletionMarks}, and finds those that have expired. Thread-safe. */
final class MarkWriter {
    private static final Pattern FORM = Pattern.compile(DeletionMarks.PREFIX + "[0-9a-f]{32}");
    private static final QueueContent EMPTY = new QueueContent(TurnValues.TYPE, new byte[0]);

    private final QueueLog log;
    private final DeletionMarks marks;

    MarkWriter(QueueLog log) {
        this.log = log;
        this.marks = new DeletionMarks(log);
    }

    /**
     * Marks jobs, and returns those for which the queue has no space.
     *
     * @throws ProblemException {@code right-missing}
     */
    List<BinaryId> put(Collection<BinaryId> jobs) {
        List<BinaryId> unmarked = jobs.stream().filter(job -> !marks.has(job)).toList();
        List<BinaryId> refused = new ArrayList<>();
        for (int start = 0; start < unmarked.size(); start += TurnValues.BATCH) {
            List<BinaryId> batch = unmarked.subList(start, Math.min(unmarked.size(), start + TurnValues.BATCH));
            PendingWrite write = new PendingWrite();
            batch.forEach(job -> write.offer(
                    new QueueRecord.Value(DeletionMarks.nameFor(job), Optional.empty(), Optional.of(EMPTY)),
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

    /**
     * Returns the marks whose jobs the queue had dropped at a time. The log is trimmed late, so they last twice as long as an ended job.
     * They also outlast each file of the archive that may hold their job, which a longer age would show again.
     */
    List<LedgerValue> expiredAt(long time) {
        long age = log.host().policy().maxAge().toMillis();
        synchronized (log.live()) {
            long limit = log.live()
                            .state()
                            .archive()
                            .files()
                            .mapToLong(ArchiveFile::firstEnd)
                            .reduce(time - age, Math::min)
                    - age;
            return log.live().state().valuesWith(DeletionMarks.PREFIX).stream()
                    .filter(mark ->
                            mark.version() <= limit && FORM.matcher(mark.name()).matches())
                    .filter(mark -> log.ended()
                            .known(BinaryId.parse(mark.name().substring(DeletionMarks.PREFIX.length())))
                            .filter(job -> job.isOpen() || job.ended() > limit)
                            .isEmpty())
                    .toList();
        }
    }
}
