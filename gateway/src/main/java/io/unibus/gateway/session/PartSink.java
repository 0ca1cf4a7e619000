package io.unibus.gateway.session;

import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.util.Optional;

/** The other side of a stream, to which the program sends. */
public interface PartSink {
    /** Sends a part, and waits until the other side has room for it. */
    void send(Content part);

    /** Ends the program's side. Does not block for an incoming stream. */
    void finish(Optional<Content> last, Optional<HandlerError> error);

    /** Returns whether its stream must last until the last requests of its session are answered. */
    default boolean servesOtherRequests() {
        return false;
    }

    /** Ends the reply to an incoming call, while the program goes on reading. */
    default void halfClose(Optional<Content> last) {
        throw GatewayException.invalidParams("only an incoming call can finish with half_close");
    }
}
