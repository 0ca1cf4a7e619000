package io.unibus.client;

import java.util.OptionalLong;

/**
 * The confirmation of a published message.
 *
 * @param position in the room's history, after a quorum has stored the message; empty in a room without history, after
 *     the message was sent to the bus
 */
public record Receipt(OptionalLong position) {
    /** Returns whether a quorum has stored the message. */
    public boolean isStored() {
        return position.isPresent();
    }
}
