package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.protocol.frame.MessageType;
import java.util.Optional;

/** The bytes that a handler has emitted at once. They are never changed. */
final class EmittedPart {
    static final int LEAST_WEIGHT = 64;

    final MessageType type;
    final byte[] bytes;

    /** The digest of the stored name of the step that has emitted it. */
    final Optional<BinaryId> step;

    final int stepTry;

    EmittedPart(MessageType type, byte[] bytes) {
        this(type, bytes, Optional.empty(), 0);
    }

    EmittedPart(MessageType type, byte[] bytes, Optional<BinaryId> step, int stepTry) {
        this.step = step;
        this.stepTry = stepTry;
        this.type = type;
        this.bytes = bytes;
    }

    /** Returns about the memory that it takes. */
    int weight() {
        return LEAST_WEIGHT + type.value().length() + bytes.length;
    }
}
