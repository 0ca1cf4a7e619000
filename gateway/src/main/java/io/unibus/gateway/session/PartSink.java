package io.unibus.gateway.session;

import io.unibus.gateway.view.Content;
import java.util.Optional;

/** The other side of a stream, to which the program sends. */
public interface PartSink {
    /** Sends a part, and waits until the other side has room for it. */
    void send(Content part);

    /** Ends the program's side. Does not block for an incoming stream. */
    void finish(Optional<Content> last, Optional<HandlerError> error);
}
