package io.unibus.client.call;

import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;

/** The bytes that one side of a call has sent at once. Immutable. */
public final class CallPart {
    private final MessageType type;
    private final byte[] bytes;

    /** @param bytes not copied */
    public CallPart(MessageType type, byte[] bytes) {
        this.type = type;
        this.bytes = bytes;
    }

    public MessageType type() {
        return type;
    }

    /** Returns a copy of its bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns its bytes decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Returns {@link #text}, so that a part can be printed. Keep it out of logs. */
    @Override
    public String toString() {
        return text();
    }
}
