package io.unibus.client.internal.receive;

import io.unibus.client.internal.bus.BusMessage;

/** A reader of a lane's history beside its subscribers. No method blocks. */
public interface LaneFollower {
    /** Handles a frame that the bus has delivered. */
    void arrived(BusMessage message);

    /** Handles the loss of the link, after which the history may be a restored one. */
    void disconnected();

    /** Handles that the bus has granted the lane on a link. */
    void granted();
}
