package io.unibus.protocol.frame;

/**
 * A frame as it is published on the bus: {@link FrameHeader#BYTES} unencrypted bytes, followed by the sender's
 * signature and the messages, both encrypted with AES-256-GCM. Immutable as long as nobody changes its array.
 */
public final class SealedFrame {
    /** The length of the Ed25519 signature. */
    public static final int SIGNATURE_BYTES = 64;

    /** The maximum size of a frame: a message of {@link FrameMessage#MAX_BYTES} and everything around it. */
    public static final int MAX_BYTES = FrameHeader.BYTES
            + SIGNATURE_BYTES
            + MessageCodec.overhead(MessageType.MAX_LENGTH)
            + FrameMessage.MAX_BYTES
            + FrameCipher.TAG_BYTES;

    /** The offset of the messages in a frame before encryption, after header and signature. */
    static final int MESSAGES_AT = FrameHeader.BYTES + SIGNATURE_BYTES;

    private static final int MIN_BYTES = MESSAGES_AT + MessageCodec.overhead(1) + FrameCipher.TAG_BYTES;

    private final FrameHeader header;
    private final byte[] array;

    SealedFrame(FrameHeader header, byte[] array) {
        this.header = header;
        this.array = array;
    }

    /**
     * Parses the header, without any cryptography: about a microsecond. {@link FrameOpener} verifies it.
     *
     * @param array not copied; must not be changed afterwards
     * @throws FrameRefusedException when it is truncated, too large or out of range ({@link FrameRefusal#MALFORMED},
     *     and the message names the field), or of a newer version or kind ({@link FrameRefusal#NEWER_VERSION})
     */
    public static SealedFrame parse(byte[] array) throws FrameRefusedException {
        return parse(array, FrameKind.MESSAGES);
    }

    /** Parses a frame of a kind, like {@link #parse(byte[])} does for messages. */
    public static SealedFrame parse(byte[] array, FrameKind kind) throws FrameRefusedException {
        if (array.length == 0) {
            throw FrameRefusedException.malformed("it is empty");
        }
        FrameHeader.readVersion(array[0]);
        if (array.length < MIN_BYTES) {
            throw FrameRefusedException.malformed("it has " + array.length + " bytes, fewer than " + MIN_BYTES);
        }
        if (array.length > MAX_BYTES) {
            throw FrameRefusedException.malformed("it has " + array.length + " bytes, more than " + MAX_BYTES);
        }
        return new SealedFrame(FrameHeader.read(array, kind), array);
    }

    /** Returns the unencrypted header. */
    public FrameHeader header() {
        return header;
    }

    /** Returns the array of the frame, not a copy. */
    public byte[] array() {
        return array;
    }

    @Override
    public String toString() {
        return "SealedFrame[" + header.sender() + " " + header.session() + " " + header.number() + ", " + array.length
                + " bytes]";
    }
}
