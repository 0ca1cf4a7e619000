package io.unibus.protocol.frame;

import java.util.Locale;

/** The reason why a receiver refuses a frame. {@link #toString} returns a stable word for programs and counters. */
public enum FrameRefusal {
    /** The frame is truncated, too large, followed by other bytes, or has a field out of range. */
    MALFORMED,
    /** The frame has a version or kind that this software does not know. */
    NEWER_VERSION,
    /** The frame was sealed more than five minutes ago, in a room without history. */
    TOO_OLD,
    /** The frame's time is more than five minutes ahead of this clock, in a room without history. */
    CLOCK_AHEAD,
    /** The frame names an unknown link, which is newer or older than all known ones: fetch links. */
    HEAD_UNKNOWN,
    /** The frame names another link than the one known with that number, and has no valid signature. */
    HEAD_DIFFERS,
    /** The frame's sender signed another link with that number than the one known here: the chain has forked. */
    FORK,
    /** The frame names a link of another epoch than its own. */
    HEAD_OF_OTHER_EPOCH,
    /** The frame's epoch is over. */
    EPOCH_OVER,
    /** The room key of the frame's epoch is not known here. */
    KEY_MISSING,
    /** The frame was sealed with another key, or for another room or subject, or was changed. */
    DOES_NOT_OPEN,
    /** The signature is not that of the named sender. */
    SIGNATURE_WRONG,
    /** The sender was not a member after the link that the frame names. */
    SENDER_NOT_MEMBER,
    /** The sender was a member then, but is not any more. */
    SENDER_REMOVED,
    /** A frame with this number was received before. */
    REPLAYED,
    /** The number is so far behind the newest of its session that it is not known whether it was received before. */
    NUMBER_TOO_LOW,
    /** The sender has begun so many sessions that this one was forgotten. */
    SESSION_FORGOTTEN,
    /** The sender lacks the right {@code send}. */
    NOT_ALLOWED;

    /** Returns the stable word, such as {@code signature-wrong}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
