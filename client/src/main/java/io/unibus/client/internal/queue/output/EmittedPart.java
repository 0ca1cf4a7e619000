package io.unibus.client.internal.queue.output;

import io.unibus.protocol.frame.MessageType;

/** The bytes that a handler has emitted at once. They are never changed. */
final class EmittedPart {
    static final int LEAST_WEIGHT = 64;

    final MessageType type;
    final byte[] bytes;

    EmittedPart(MessageType type, byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    /** Returns about the memory that it takes. */
    int weight() {
        return LEAST_WEIGHT + type.value().length() + bytes.length;
    }
}
