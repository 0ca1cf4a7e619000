package io.unibus.client;

import io.unibus.protocol.RoomId;

/** Thrown when the node lacks links that this client has verified: it was restored from a backup, or hides them. */
public final class RoomRolledBackException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final transient RoomId room;
    private final long verified;

    public RoomRolledBackException(RoomId room, long verified) {
        super("The node has lost link " + verified + " of room " + room + ", which was verified here. If the node"
                + " was restored from a backup, run `unibus room accept-rollback " + room
                + "`, which shows the lost links first; otherwise do not trust this node.");
        this.room = room;
        this.verified = verified;
    }

    public RoomId room() {
        return room;
    }

    /** Returns the number of the last link that was verified here. */
    public long verified() {
        return verified;
    }
}
