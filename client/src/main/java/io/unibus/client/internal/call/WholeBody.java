package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.CallMessage;
import java.util.Arrays;

/** Joins parts in memory, up to a limit. Not thread-safe. */
final class WholeBody {
    static final int MAX_BYTES = 16 << 20;

    private MessageType type = MessageType.BYTES;
    private byte[] bytes = new byte[0];
    private int length;
    private boolean hasBegun;

    /** Appends a part, and returns false if that would pass the limit. */
    boolean add(CallMessage.Part part) {
        int more = part.bytes().remaining();
        if (length + more > MAX_BYTES) {
            return false;
        }
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, Math.max(length + more, 2 * length)));
        }
        part.bytes().get(bytes, length, more);
        length += more;
        type = hasBegun ? type : part.type();
        hasBegun = true;
        return true;
    }

    static CallException tooLarge() {
        return new CallException(
                CallException.TOO_LARGE,
                "more than " + (MAX_BYTES >> 20) + " MiB were to be read whole: read the call's input() instead");
    }

    CallPart toPart() {
        return new CallPart(type, length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
    }
}
