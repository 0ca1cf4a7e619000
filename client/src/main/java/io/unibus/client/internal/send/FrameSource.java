package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.bus.BusMessage;
import java.util.List;
import java.util.Optional;

/** The sending side of a lane, with or without history. Thread-safe; only the {@link FrameSender} takes frames from it. */
public interface FrameSource {
    /** Returns the link to send on; empty while there is nothing to send, or nothing may be sent. It wakes the sender later. */
    Optional<BusLink> link();

    /** Returns the next frame for that link. */
    Optional<OutgoingFrame> nextFrame();

    /** Returns whether a frame gets its receipt as soon as the server has it. */
    boolean isConfirmedByServer();

    /** Takes back frames whose link was lost before the server confirmed them, in their order. */
    default void unconfirmed(List<OutgoingFrame> frames) {}

    /** Handles a frame that the bus has delivered, which may be a receipt. Never blocks. */
    default void arrived(BusMessage message) {}

    /** Asks a node for what the first frame needs, and returns an action for the time when the chain was confirmed after that. */
    default Runnable locateAhead() {
        return () -> {};
    }

    /** Handles the loss of the link. Never blocks. */
    default void disconnected() {}

    /** Handles that the bus has granted the lane. Never blocks. */
    default void granted() {}

    /** Fails the receipts of the frames that it holds. */
    void close(ClientException reason);
}
