package io.unibus.protocol.frame;

import io.unibus.protocol.internal.file.GcmWarmUp;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts and decrypts frames with AES-256-GCM, and computes the digests that their senders sign. Reuses the JCA
 * objects, which cost more to create than to use. Not thread-safe.
 */
final class FrameCipher {
    /** The length of the authentication tag at the end of a frame. */
    static final int TAG_BYTES = 16;

    /** The associated data before the header of a direct frame, whose key names the room. */
    static final byte[] NO_ROOM = {};

    private static final int TAG_BITS = 8 * TAG_BYTES;
    private static final String ALGORITHM = "AES/GCM/NoPadding";

    private final int headerBytes;
    private final Cipher cipher;
    private final MessageDigest sha256;

    FrameCipher() {
        this(FrameHeader.BYTES);
    }

    FrameCipher(int headerBytes) {
        this.headerBytes = headerBytes;
        try {
            cipher = Cipher.getInstance(ALGORITHM);
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES-GCM or no SHA-256", e);
        }
    }

    private void init(int mode, FrameKey key, byte[] nonce, byte[] room, byte[] frame) throws GeneralSecurityException {
        GcmWarmUp.before(frame.length);
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(room);
        cipher.updateAAD(frame, 0, headerBytes);
    }

    /**
     * Encrypts the part of a frame after its header in place, and writes the tag into the last 16 bytes.
     *
     * @param nonce never used before with this key
     * @param room the associated data before the header
     */
    void seal(FrameKey key, byte[] nonce, byte[] room, byte[] frame) {
        try {
            init(Cipher.ENCRYPT_MODE, key, nonce, room, frame);
            int length = frame.length - headerBytes - TAG_BYTES;
            cipher.doFinal(frame, headerBytes, length, frame, headerBytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("encryption cannot fail on its input", e);
        }
    }

    /** Encrypts as many bytes of the content as a direct frame has space for after its header, and appends the tag. */
    void sealInto(FrameKey key, byte[] nonce, byte[] content, byte[] frame) {
        try {
            init(Cipher.ENCRYPT_MODE, key, nonce, NO_ROOM, frame);
            cipher.doFinal(content, 0, frame.length - headerBytes - TAG_BYTES, frame, headerBytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("encryption cannot fail on its input", e);
        }
    }

    /**
     * Returns the decrypted part of a frame after its header.
     *
     * @throws FrameRefusedException when it was sealed with another key or associated data, or was changed
     */
    byte[] open(FrameKey key, byte[] nonce, byte[] room, byte[] frame) throws FrameRefusedException {
        try {
            init(Cipher.DECRYPT_MODE, key, nonce, room, frame);
            return cipher.doFinal(frame, headerBytes, frame.length - headerBytes);
        } catch (AEADBadTagException e) {
            throw new FrameRefusedException(
                    FrameRefusal.DOES_NOT_OPEN,
                    "The frame cannot be decrypted: it was sealed with another key, or for another room or"
                            + " subject, or was changed.");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("decryption cannot fail but on the tag", e);
        }
    }

    /**
     * Returns the SHA-256 of the associated data, followed by the bytes of {@code messages} from {@code from}
     * (inclusive) to {@code to} (exclusive).
     */
    byte[] digest(byte[] room, byte[] frame, byte[] messages, int from, int to) {
        sha256.update(room);
        sha256.update(frame, 0, headerBytes);
        sha256.update(messages, from, to - from);
        return sha256.digest();
    }
}
