package io.unibus.client;

import io.unibus.protocol.RoomId;

/** Thrown when a message was not accepted because the outbox is full. Nothing of it was sent. */
public final class OutboxFullException extends ClientException {
    private static final long serialVersionUID = 1L;

    public OutboxFullException(RoomId room, long maxBytes, String why) {
        super("the outbox of room " + room + " is full (" + maxBytes + " bytes) " + why
                + ": publish more slowly, or wait for the receipts; nothing of this message was sent");
    }
}
