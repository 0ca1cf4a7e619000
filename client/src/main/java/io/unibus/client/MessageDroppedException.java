package io.unibus.client;

import io.unibus.protocol.RoomId;

/** Thrown when a waiting message was dropped without being sent. */
public final class MessageDroppedException extends ClientException {
    private static final long serialVersionUID = 1L;

    public MessageDroppedException(RoomId room, String why) {
        super("a message to room " + room + " was not sent: " + why);
    }
}
