package io.unibus.client.internal.codec;

import io.unibus.client.internal.http.StoredFrame;
import java.util.OptionalLong;

/**
 * Metadata of a frame from the bus or the history, which is not part of its bytes.
 *
 * @param messageId the id that the sender gave it; may be empty
 * @param position in the room's history; empty in a room without one
 * @param replay whether the frame was read from the history rather than received live
 * @param own whether it is known to be a frame of this client; an own frame that was received need not be marked
 * @param arrivedAt when this client got the frame, by the monotonic clock
 */
public record FramePlace(String messageId, OptionalLong position, boolean replay, boolean own, long arrivedAt) {
    /** Returns the place of a frame in a room without history. */
    public static FramePlace unstored(String messageId, boolean own, long arrivedAt) {
        return new FramePlace(messageId, OptionalLong.empty(), false, own, arrivedAt);
    }

    public static FramePlace of(StoredFrame frame, boolean replay, long arrivedAt) {
        return new FramePlace(frame.messageId(), OptionalLong.of(frame.position()), replay, false, arrivedAt);
    }
}
