package io.unibus.client.internal.codec;

import io.unibus.client.ClientException;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRefusedException;
import io.unibus.protocol.frame.ReplayMarks;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the messages of one lane of a room. Thread-safe; closed by the lane. */
public interface RoomCodec extends AutoCloseable {
    /** Returns whether a frame can hold several messages. */
    boolean batchesMessages();

    /** Returns whether receivers detect duplicate frames, so that a frame of unknown outcome may be sent again. */
    boolean detectsDuplicates();

    /** Returns the epoch whose key seals new frames. */
    Epoch epoch();

    /** Returns the epoch that a frame claims, unverified; the first one for bytes that claim none. */
    Epoch claimedEpoch(byte[] frame);

    /**
     * Encodes messages as a frame.
     *
     * @param messages at least one, and only one unless {@link #batchesMessages}
     * @throws ClientException when the room cannot be sent to
     */
    byte[] encode(List<FrameMessage> messages);

    /**
     * Decodes a frame of a room without history.
     *
     * @throws FrameRefusedException when the frame is refused
     * @throws ClientException when that cannot be decided now
     */
    List<DecodedMessage> decode(byte[] frame, FramePlace place) throws FrameRefusedException;

    /** Returns the marks of the frames that the lane has received live; empty when this codec does not detect replays. */
    Optional<ReplayMarks> marks();

    /** Counts the frames that an earlier process has marked as received, if this codec detects replays. */
    default void addPast(ReplayMarks marks) {}

    /** Returns the one decoder that follows the end of the history. What it accepts counts for {@link #marks}. */
    HistoryDecoder followingEnd();

    /**
     * Returns a decoder for reading a part of the history.
     *
     * @param before the marks of frames that were received before the first one to read
     */
    HistoryDecoder reading(Optional<ReplayMarks> before);

    /** Returns a decoder like {@link #reading} that reports no missing frames, for frames that go to no handler. */
    HistoryDecoder checking();

    /** Wipes the keys of the codec's sessions. */
    @Override
    void close();
}
