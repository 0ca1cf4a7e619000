package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.internal.bus.BusLink;
import java.util.Optional;

/** Tells a lane whether it may seal and send. Thread-safe. */
public interface SendPermit {
    /**
     * Returns the link on which the bus has granted the lane, provided that the room's key is not in doubt. If it is, has the
     * chain fetched.
     */
    Optional<BusLink> link();

    /**
     * Fetches the room's chain as a quorum knows it, and waits for that.
     *
     * @throws ClientException when no node answers
     */
    void confirmChain();
}
