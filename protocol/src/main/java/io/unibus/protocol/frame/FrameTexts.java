package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.FieldWriter;
import io.unibus.protocol.digest.Sha256Digest;
import java.nio.ByteBuffer;

/**
 * Builds the bytes that encrypted messages are signed over and their keys derived from. Each is a list of fields that
 * begins with a distinct label, with spaces and a zero byte before it, so that no login nonce, request, link or plain
 * digest can be mistaken for one.
 */
final class FrameTexts {
    private static final String KEY_LABEL = "unibus frame key v1";
    private static final String ASSOCIATED_LABEL = "unibus frame v1";
    private static final String SIGNATURE_LABEL = "unibus frame signature v1";
    private static final String INSTANCE_LABEL = "unibus instance v1";
    private static final String DIRECT_KEY_LABEL = "unibus direct key v1";

    private FrameTexts() {}

    /** Returns the SHA-256 of the label {@code unibus instance v1}, the room id, the endpoint's public key and the instance key. */
    static byte[] instanceDigest(RoomId room, Endpoint endpoint, byte[] key) {
        return Sha256Digest.of(new FieldWriter(INSTANCE_LABEL)
                .ascii(room.value())
                .field(endpoint.publicKey())
                .field(key)
                .toBytes());
    }

    /**
     * Returns the {@code info} of HKDF for direct frames: the label {@code unibus direct key v1}, the room id, the public key and
     * the instance key of the sender, those of the receiver, and the session.
     */
    static byte[] directKeyInfo(InstanceAddress sender, InstanceAddress receiver, FrameSession session) {
        return new FieldWriter(DIRECT_KEY_LABEL)
                .ascii(sender.room().value())
                .field(sender.endpoint().publicKey())
                .field(sender.key())
                .field(receiver.endpoint().publicKey())
                .field(receiver.key())
                .field(session.bytes())
                .toBytes();
    }

    /** Returns the {@code info} of HKDF: the label {@code unibus frame key v1}, the sender's public key and the session. */
    static byte[] keyInfo(Endpoint sender, FrameSession session) {
        return new FieldWriter(KEY_LABEL)
                .field(sender.publicKey())
                .field(session.bytes())
                .toBytes();
    }

    /**
     * Returns the associated data before the header: the label {@code unibus frame v1}, the room id, the subject, and
     * the length of the header, which follows as the last field.
     */
    static byte[] associatedData(RoomId room, Subject subject) {
        byte[] fields = new FieldWriter(ASSOCIATED_LABEL)
                .ascii(room.value())
                .ascii(subject.value())
                .toBytes();
        return ByteBuffer.allocate(fields.length + Short.BYTES)
                .put(fields)
                .putShort((short) FrameHeader.BYTES)
                .array();
    }

    /**
     * Returns the text that a sender signs: the label {@code unibus frame signature v1} and the digest of associated
     * data and messages.
     */
    static byte[] signed(byte[] digest) {
        return new FieldWriter(SIGNATURE_LABEL).field(digest).toBytes();
    }
}
