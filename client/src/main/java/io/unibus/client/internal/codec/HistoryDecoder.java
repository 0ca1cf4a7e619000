package io.unibus.client.internal.codec;

import io.unibus.client.ClientException;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.protocol.frame.FrameRefusedException;
import java.util.List;

/**
 * Decodes the frames of a history in order. Its verdicts depend on the chain and on the earlier frames, never on a clock. Not
 * thread-safe.
 */
public interface HistoryDecoder extends AutoCloseable {
    /**
     * Decodes the next frame.
     *
     * @throws FrameRefusedException when the frame is refused, which is final
     * @throws ClientException when that cannot be decided now; nothing has changed then
     */
    List<DecodedMessage> decode(StoredFrame frame, FramePlace place) throws FrameRefusedException;

    /** Does for the frames that come next what can be done on several processors. It changes no verdict. */
    default void prepare(List<StoredFrame> next) {}

    /** Takes the frame before the first one as a hint for {@link #dependsOnEarlier}. It need not be genuine. */
    default void beginsAfter(StoredFrame frame) {}

    /** Notes that frames before the next one were reported as lost, so that they are not reported as missing too. */
    default void followsLoss() {}

    /** Returns whether the verdict on a frame may depend on frames before the first one that this decoder was given. */
    default boolean dependsOnEarlier(StoredFrame frame) {
        return false;
    }

    /**
     * Adds what another decoder of the same codec has learned, which has reached the same position.
     *
     * @param isComplete whether that one has read the history from its beginning
     */
    default void learnFrom(HistoryDecoder other, boolean isComplete) {}

    /** Wipes the keys of its sessions. */
    @Override
    default void close() {}
}
