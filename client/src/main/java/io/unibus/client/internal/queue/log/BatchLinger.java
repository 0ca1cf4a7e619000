package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RecordNote;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides how long a batch waits for further writes, since a frame costs every member far more than a record. The submitters and
 * handlers that the last batch has let go on are likely to write again. The next batch waits for them, for at most the time of two
 * batches. A lone submitter or handler is the only one expected, and so never waits. Guarded by the {@link LiveLedger}.
 */
final class BatchLinger {
    private static final long SHORTEST = Duration.ofMillis(1).toNanos();
    private static final long LONGEST = Duration.ofMillis(20).toNanos();

    /** The number of lingers after a batch from which a write is no longer taken for its consequence. */
    private static final int MEMORY = 4;

    private int missingWrites;
    private long linger;
    private long forgetAt;
    private long dueAt = LeaseClock.NEVER;

    /** Returns the number of jobs whose handlers begin or go on after a batch. */
    static int handlersAfter(List<QueueRecord> records, List<RecordVerdict> verdicts) {
        Set<BinaryId> jobs = new HashSet<>();
        for (int i = 0; i < records.size(); i++) {
            QueueRecord record = records.get(i);
            if (record instanceof QueueRecord.Take) {
                jobs.addAll(verdicts.get(i).jobs());
            } else if (record instanceof QueueRecord.Step step && !RecordNote.isNote(step)) {
                jobs.add(step.job());
            } else if (record instanceof QueueRecord.Spawn spawn) {
                jobs.add(spawn.job());
            }
        }
        return jobs.size();
    }

    /** Expects a number of writes after a batch that has just counted. */
    void expect(int writes, long now, long batchNanos) {
        missingWrites = writes;
        linger = Math.max(SHORTEST, Math.min(LONGEST, 2 * batchNanos));
        forgetAt = now + MEMORY * linger;
        dueAt = LeaseClock.NEVER;
    }

    /** Returns whether a handler has taken so long that others like it will not end within a linger. */
    boolean isSlow(long handlerNanos) {
        return handlerNanos > MEMORY * linger;
    }

    /** Counts a write. */
    void written() {
        missingWrites = Math.max(0, missingWrites - 1);
    }

    /** Returns whether a batch with the waiting writes should begin. If not, the clock's alarm rings when it should. */
    boolean isOver(LeaseClock clock) {
        if (dueAt == LeaseClock.NEVER) {
            long now = clock.now();
            dueAt = now < forgetAt ? now + linger : now;
        }
        return missingWrites == 0 || clock.isDue(dueAt);
    }
}
