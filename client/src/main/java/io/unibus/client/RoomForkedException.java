package io.unibus.client;

import io.unibus.protocol.chain.RoomLink;

/**
 * Thrown when a room's chain has forked: an owner signed two different links with the same number, or the node
 * withholds one of them. Nothing more may be sent to such a room.
 */
public final class RoomForkedException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final transient RoomLink known;
    private final transient RoomLink other;

    public RoomForkedException(RoomLink known, RoomLink other) {
        super("The chain of room " + known.content().room() + " has forked at link " + other.number()
                + ": the link that was verified here is by " + known.content().author()
                + ", the other one by " + other.content().author()
                + ". If the node was restored from a backup, run `unibus room accept-rollback "
                + known.content().room() + "`, which shows the lost links first."
                + " Otherwise send nothing to this room, show both links to its owners, and create a new room.");
        this.known = known;
        this.other = other;
    }

    /** Returns the last link that was verified here. */
    public RoomLink known() {
        return known;
    }

    /** Returns the contradicting link. */
    public RoomLink other() {
        return other;
    }
}
