package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.CallMessage;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Joins parts in memory, up to a limit. Not thread-safe. */
final class WholeBody {
    static final int MAX_BYTES = 16 << 20;

    static final IntPredicate ANY_LENGTH = length -> true;

    private final IntPredicate mayHold;
    private MessageType type = MessageType.BYTES;
    private byte[] bytes = new byte[0];
    private int length;
    private boolean hasBegun;

    /** @param mayHold asked with each new length */
    WholeBody(IntPredicate mayHold) {
        this.mayHold = mayHold;
    }

    /** Returns an empty body with the same limits. */
    WholeBody anew() {
        return new WholeBody(mayHold);
    }

    /** Appends a part, or returns why it may not. */
    Optional<CallException> add(CallMessage.Part part) {
        int more = part.bytes().remaining();
        if (length + more > MAX_BYTES) {
            return Optional.of(tooLarge());
        }
        if (!mayHold.test(length + more)) {
            return Optional.of(
                    new CallException(
                            CallException.TOO_LARGE,
                            "the reader has no memory for so large a part or reply now: try again later, or stream smaller parts"));
        }
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, Math.max(length + more, 2 * length)));
        }
        part.bytes().get(bytes, length, more);
        length += more;
        type = hasBegun ? type : part.type();
        hasBegun = true;
        return Optional.empty();
    }

    private static CallException tooLarge() {
        return new CallException(
                CallException.TOO_LARGE,
                "more than " + (MAX_BYTES >> 20) + " MiB were to be read whole: read the call's input() instead");
    }

    CallPart toPart() {
        return new CallPart(type, length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
    }
}
