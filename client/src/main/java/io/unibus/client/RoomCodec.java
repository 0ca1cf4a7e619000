package io.unibus.client;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.ReplayMarks;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the messages of a room. Thread-safe; closed by the room. */
interface RoomCodec extends AutoCloseable {
    /** Returns whether a frame can hold several messages. */
    boolean batchesMessages();

    /** Returns whether receivers detect duplicate frames, so that a frame of unknown outcome may be sent again. */
    boolean detectsDuplicates();

    /**
     * Encodes messages as a frame.
     *
     * @param messages at least one, and only one unless {@link #batchesMessages}
     * @throws ClientException when the room cannot be sent to
     */
    byte[] encode(List<FrameMessage> messages);

    /**
     * Decodes a frame that was received live, or that was missed and is read from the history in its place.
     *
     * @throws FrameRefusedException when the frame is refused
     * @throws ClientException when that cannot be decided now
     */
    List<RoomMessage> decode(byte[] frame, FramePlace place) throws FrameRefusedException;

    /**
     * Returns a decoder for reading the history in order.
     *
     * @param before the marks of frames that were received before the first one to read
     */
    PastDecoder past(Optional<ReplayMarks> before);

    /** Decodes past frames. Not thread-safe. */
    interface PastDecoder extends AutoCloseable {
        /** Decodes the next frame, like {@link RoomCodec#decode}. */
        List<RoomMessage> decode(StoredFrame frame) throws FrameRefusedException;

        /**
         * Records that the next frame comes live: none between the two can be missing unnoticed, and replays of the past
         * frames are refused.
         */
        default void reachedPresent() {}

        @Override
        void close();
    }

    /**
     * Returns the marks of received frames, to refuse replays after a restart; empty when this codec does not detect
     * replays.
     */
    Optional<ReplayMarks> marks();

    /** Returns the latest epoch that is known here. */
    Epoch epoch();

    /** Returns the last link that each sender knew, according to its frames; empty in a room without encryption. */
    HeadSightings sightings();

    /**
     * Fetches and verifies what is new in the room, and encodes by it from now on.
     *
     * @return the number of the latest link, which the caller must pass to {@link #advanceTo}; 0 without a chain
     * @throws ClientException when the node cannot be asked now, or the chain differs from what the owners signed
     */
    long fetchLatest();

    /** Decodes by the chain up to a fetched link from now on: frames of members that it has removed are refused. */
    void advanceTo(long link);

    /** Wipes the codec's keys. */
    @Override
    void close();
}
