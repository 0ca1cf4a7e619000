package io.unibus.protocol.frame;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The unencrypted part of a direct frame, from one instance to another. None of it is authenticated until the frame is opened.
 * It is encoded in 94 bytes: the version (1) and the kind (3) in a byte each, and then the components in their order, like
 * those of a {@link FrameHeader}.
 *
 * @param session new whenever the sender begins to count from 1
 * @param number within the session
 * @param random part of the nonce; new in each frame
 * @param head the last link that the sender knew
 */
public record DirectHeader(
        InstanceId sender,
        InstanceId receiver,
        FrameSession session,
        long number,
        int random,
        Instant time,
        FrameHead head) {
    /** The length in bytes. */
    public static final int BYTES = 94;
    /** The maximum length of what a frame encrypts. */
    public static final int MAX_CONTENT_BYTES = 512 * 1024;

    private static final byte KIND = 3;

    /** Returns whether bytes claim to be a direct frame, and no other kind. */
    public static boolean isClaimedBy(byte[] frame) {
        return frame.length > 1 && frame[1] == KIND;
    }

    /**
     * Parses the header of a frame and checks only its form.
     *
     * @throws FrameRefusedException as {@link FrameRefusal#MALFORMED} or {@link FrameRefusal#NEWER_VERSION}
     */
    public static DirectHeader parse(byte[] frame) throws FrameRefusedException {
        if (!isClaimedBy(frame)) {
            throw FrameRefusedException.malformed("its kind is not " + KIND);
        }
        FrameHeader.readVersion(frame[0]);
        int content = frame.length - BYTES - FrameCipher.TAG_BYTES;
        if (content < 0 || content > MAX_CONTENT_BYTES) {
            throw FrameRefusedException.malformed("it has " + frame.length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(frame, 2, BYTES - 2);
        return new DirectHeader(
                InstanceId.read(bytes),
                InstanceId.read(bytes),
                FrameSession.of(FrameHeader.next(bytes, FrameSession.BYTES)),
                FrameHeader.number(bytes, "number"),
                bytes.getInt(),
                FrameHeader.time(bytes.getLong()),
                new FrameHead(FrameHeader.number(bytes, "number of its head"), bytes.getLong(), bytes.getLong()));
    }

    void write(byte[] frame) {
        ByteBuffer.wrap(frame, 0, BYTES)
                .put(FrameHeader.VERSION)
                .put(KIND)
                .putLong(sender.high())
                .putLong(sender.low())
                .putLong(receiver.high())
                .putLong(receiver.low())
                .put(session.bytes())
                .putLong(number)
                .putInt(random)
                .putLong(FrameHeader.millis(time))
                .putLong(head.number())
                .putLong(head.hashHigh())
                .putLong(head.hashLow());
    }

    byte[] nonce() {
        return ByteBuffer.allocate(FrameHeader.NONCE_BYTES)
                .putInt(random)
                .putLong(number)
                .array();
    }
}
