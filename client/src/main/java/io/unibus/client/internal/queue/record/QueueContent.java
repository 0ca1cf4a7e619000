package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobLimits;
import java.util.Optional;

/**
 * The content of a job, a step or a result. The array is not copied.
 *
 * @param file the stored file that holds the content; the bytes are then its size, as a number
 */
@SuppressWarnings("ArrayRecordComponent")
public record QueueContent(MessageType type, byte[] bytes, Optional<BinaryId> file) {
    public QueueContent {
        JobLimits.requireContent(bytes);
    }

    public QueueContent(MessageType type, byte[] bytes) {
        this(type, bytes, Optional.empty());
    }

    static QueueContent read(BinaryInput in) {
        return new QueueContent(new MessageType(in.text()), in.bytes(), in.optional(in::id));
    }

    void write(BinaryOutput out) {
        out.text(type.value()).bytes(bytes).optional(file, out::id);
    }

    /** Returns whether a worker has stored it for itself, as it does for a sleep, so that it is no value of a handler. */
    public boolean isBookkeeping() {
        return isBookkeeping(type);
    }

    public static boolean isBookkeeping(MessageType type) {
        return type.value().startsWith("unibus/");
    }
}
