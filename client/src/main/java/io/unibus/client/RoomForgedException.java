package io.unibus.client;

import io.unibus.protocol.RoomId;

/**
 * Thrown when the node claims something about an encrypted room that no owner has signed. Nothing of it was accepted,
 * and nothing was sent.
 */
public final class RoomForgedException extends ClientException {
    private static final long serialVersionUID = 1L;

    public RoomForgedException(RoomId room, String what) {
        super("The node claims something about room " + room + " that no owner has signed: " + what
                + " Do not trust this node; contact the room's owners in another way.");
    }
}
