package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Bookkeeping of workers, which follows a record in its batch. It is written as a step of no job, so the ledger ignores it, and it counts
 * towards no job's limits. It lasts for as long as that record pins the frame.
 */
public final class RecordNote {
    public static final MessageType TYPE = new MessageType("unibus/note");

    private final byte[] bytes;

    public RecordNote(BinaryOutput content) {
        this(content.toBytes());
    }

    private RecordNote(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the note of the record at an index. */
    public static Optional<RecordNote> after(List<QueueRecord> records, int index) {
        return index + 1 < records.size() && records.get(index + 1) instanceof QueueRecord.Step step && isNote(step)
                ? Optional.of(new RecordNote(step.value().bytes()))
                : Optional.empty();
    }

    /** Returns whether a step only carries a note, so that no handler has written it. */
    public static boolean isNote(QueueRecord.Step step) {
        return step.job().equals(BinaryId.ZERO) && step.value().type().equals(TYPE);
    }

    public QueueRecord toRecord() {
        return new QueueRecord.Step(BinaryId.ZERO, 0, "n", new QueueContent(TYPE, bytes));
    }

    public int size() {
        return bytes.length;
    }

    public BinaryInput read() {
        return new BinaryInput(ByteBuffer.wrap(bytes));
    }

    /** Returns an output that begins with this note. */
    public BinaryOutput extend() {
        return new BinaryOutput().raw(bytes);
    }
}
