package io.unibus.client.internal.call;

import io.unibus.protocol.message.CallMessage;
import io.unibus.protocol.message.CallMessageCodec;
import java.util.ArrayList;
import java.util.List;

/** The messages for the next direct frame of a channel. */
final class FrameDraft {
    /** The length from which on no further message is begun. The longest one still fits into a frame after it. */
    private static final int FULL_BYTES = 192 * 1024;

    final long number;
    final List<CallMessage> messages = new ArrayList<>();
    int lengthBound;
    /** True if a caller wants to know whether anybody listens to the worker's inbox. */
    boolean wantsBounce;

    /** @param number counts the frames of the channel */
    FrameDraft(long number) {
        this.number = number;
    }

    void add(CallMessage message) {
        messages.add(message);
        lengthBound += CallMessageCodec.lengthBound(message);
    }

    boolean hasSpace() {
        return lengthBound < FULL_BYTES;
    }
}
