package io.unibus.client;

import io.unibus.protocol.RoomId;

/**
 * Messages of a room that this client will never get; see {@link ClientListener#onLoss}.
 *
 * @param frames the number of frames, each of which had one message or more
 */
public record MessageLoss(RoomId room, Cause cause, long frames) {
    /** A history that has lost its last position too goes on with a position far above all earlier ones. */
    private static final long MAX_PLAUSIBLE_FRAMES = 1L << 40;

    /** The reasons for a loss. Later versions may have more. */
    public enum Cause {
        /** They left the history, by its limit of age or size, before they were read. */
        EXPIRED,

        /**
         * The history went back, as when a node is restored from a copy. Frames that this reader had passed are gone from
         * it, and their positions are used again. The reader continues with the frames that were stored since.
         */
        ROLLED_BACK,

        /** They came faster than the handlers took them, in a room without history. */
        TOO_SLOW,

        /**
         * The disks of the nodes were damaged, and no copy of them is left. The number of frames is an upper limit: a node cannot
         * always tell which room a lost frame was of.
         */
        DAMAGED
    }

    /** Returns a sentence for people. */
    public String detail() {
        String count = frames + (frames == 1 ? " frame" : " frames");
        return switch (cause) {
            case EXPIRED -> count + " of messages in room " + room + " expired unread";
            case ROLLED_BACK ->
                "the history of room " + room + " went back by " + count
                        + ", as after a restore: reading continues with what was stored since";
            case TOO_SLOW -> "dropped " + count + " of messages in room " + room + ", since the handlers are too slow";
            case DAMAGED ->
                "a damaged disk has lost " + (frames > MAX_PLAUSIBLE_FRAMES ? "an unknown number" : "up to " + count)
                        + " of messages in room " + room + ": reading continues after them";
        };
    }
}
