package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.relay.WriteGate;
import io.unibus.protocol.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Records that go into one batch together. Made by any thread, and then guarded by the {@link LiveLedger}. */
public final class PendingWrite {
    /**
     * The effect of one record.
     *
     * @param job the job of a submission, unless it has left the ledger
     */
    public record Effect(RecordVerdict verdict, Optional<LedgerJob> job) {}

    final List<byte[]> records = new ArrayList<>(1);
    private final CompletableFuture<List<Effect>> effects = new CompletableFuture<>();
    private int size;
    boolean pins;

    /** True for a value or a signal, which may pin its frame for very long. */
    boolean lasts;

    /** The time that the handler took whose outcome this is; 0 for other writes. */
    long handlerNanos;

    /** True for jobs that are due much later. They share a frame only with each other, since they pin it for long. */
    boolean isDelayed;

    boolean isStep;
    boolean submits;
    boolean isSent;

    /** The gate of a submission with a time-out. */
    Optional<WriteGate> gate = Optional.empty();

    public static PendingWrite of(QueueRecord record) {
        PendingWrite write = new PendingWrite();
        write.offer(record, 0);
        return write;
    }

    /**
     * Adds a record if it is the first, or if all stay within a size. Returns whether it did.
     *
     * @throws MalformedException when no frame can hold it
     */
    public boolean offer(QueueRecord record, int mostBytes) {
        byte[] encoded = QueueRecordCodec.encode(record);
        if (encoded.length > QueueBatch.MAX_RECORD_BYTES) {
            throw new MalformedException(
                    "job", "its content and its headers have more than 900 KiB together: shorten either");
        }
        if (!records.isEmpty() && (size + encoded.length > mostBytes || records.size() == QueueBatch.MAX_RECORDS)) {
            return false;
        }
        isStep |= records.isEmpty() && record instanceof QueueRecord.Step;
        records.add(encoded);
        size += encoded.length;
        pins |= record instanceof QueueRecord.Submit
                || record instanceof QueueRecord.Step
                || record instanceof QueueRecord.Schedule
                || record instanceof QueueRecord.Spawn;
        submits |= record instanceof QueueRecord.Submit;
        lasts |= record instanceof QueueRecord.Value || record instanceof QueueRecord.Signal;
        return true;
    }

    /** Adds a job or a child like {@link #offer}, unless only one of it and the earlier ones {@linkplain DelayOrder#stays stays}. */
    public boolean offerJob(QueueRecord job, int mostBytes, boolean stays) {
        if (records.isEmpty()) {
            isDelayed = stays;
        }
        return stays == isDelayed && offer(job, mostBytes);
    }

    /** Adds the note of its last record, unless no frame can hold both. */
    public PendingWrite noting(Optional<RecordNote> note) {
        note.ifPresent(content -> offer(content.toRecord(), QueueBatch.MAX_RECORD_BYTES));
        return this;
    }

    /** Notes that its frame will be pinned although its records do not show it, as for the result of a child. */
    public PendingWrite pinning() {
        pins = true;
        return this;
    }

    /** Notes that it is the outcome of a handler that has taken so long. */
    public PendingWrite afterHandler(long nanos) {
        handlerNanos = nanos;
        return this;
    }

    public int size() {
        return size;
    }

    /** Returns whether it is in a batch. */
    public boolean isSent() {
        return isSent;
    }

    /** Returns whether nothing more will happen to it. */
    public boolean isOver() {
        return effects.isDone();
    }

    /** Returns whether the ledger had no space for one of its records. */
    public boolean wasTooMuch() {
        return !effects.isCompletedExceptionally()
                && effects.getNow(List.of()).stream()
                        .anyMatch(effect -> effect.verdict().kind() == RecordVerdict.Kind.FULL);
    }

    /** Returns the effects of its records. They are completed on the reader's thread, so only wait for them. */
    public CompletableFuture<List<Effect>> effects() {
        return effects;
    }
}
