package io.unibus.protocol.message;

import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.util.Map;

/** A message in a direct frame. In each direction of a call, parts are numbered from 1, and the end has the next number. */
public sealed interface CallMessage {
    /** The type of the empty part after which a worker sends only its end. */
    MessageType HALF_CLOSE = new MessageType("unibus/half-close");

    CallId call();

    /**
     * Opens a call.
     *
     * @param millisLeft until the deadline; 0 for none
     * @param takesHalfClose whether the worker may end its direction early, by an empty part of the type {@link #HALF_CLOSE}
     */
    record Open(CallId call, String service, long millisLeft, Map<String, String> headers, boolean takesHalfClose)
            implements CallMessage {
        public Open(CallId call, String service, long millisLeft, Map<String, String> headers) {
            this(call, service, millisLeft, headers, false);
        }
    }

    /**
     * Carries bytes of a body.
     *
     * @param isContinued whether the next part belongs to the same message of the program
     * @param bytes from its position to its limit; shared, and never changed
     */
    record Part(CallId call, long number, MessageType type, boolean isContinued, ByteBuffer bytes)
            implements CallMessage {}

    /**
     * Ends a direction. That of the worker ends the call.
     *
     * @param code empty for success
     */
    record End(CallId call, long number, String code, String text) implements CallMessage {}

    /**
     * Tells how far the other direction has come.
     *
     * @param received the highest number without a gap
     * @param takenParts the parts that the program has read, with their {@code takenBytes}
     * @param windowGrowth the bytes by which the sender may exceed the usual window, until the next acknowledgement
     */
    record Ack(CallId call, long received, long takenParts, long takenBytes, long windowGrowth) implements CallMessage {
        public Ack(CallId call, long received, long takenParts, long takenBytes) {
            this(call, received, takenParts, takenBytes, 0);
        }
    }

    /** Ends a call at once. It is never answered. */
    record Cancel(CallId call, String code) implements CallMessage {}

    /**
     * Asks for an {@link Ack}, followed by an {@link Again} if something is missing.
     *
     * @param sent the highest number that was sent before
     */
    record Probe(CallId call, long sent) implements CallMessage {}

    /** Asks for everything that is not acknowledged. */
    record Again(CallId call) implements CallMessage {}

    /** Tells the caller that the handler stands still. It is no sign of life. */
    record Suspended(CallId call) implements CallMessage {}
}
