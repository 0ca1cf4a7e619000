package io.unibus.client.internal.file;

import io.unibus.client.ProblemException;
import io.unibus.protocol.internal.file.FileId;
import io.unibus.protocol.internal.file.GcmWarmUp;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts the chunks of one file with AES-256-GCM. The nonce is a chunk's number, so a key may serve only one content. Thread-safe. */
final class ChunkCipher {

    static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;
    private final FileId id;

    ChunkCipher(FileDescriptor descriptor, FileId id) {
        this.key = new SecretKeySpec(descriptor.key(), "AES");
        this.id = id;
    }

    byte[] seal(int number, byte[] plain) {
        return run(Cipher.ENCRYPT_MODE, number, plain);
    }

    /** @throws ProblemException {@code file-damaged} */
    byte[] open(int number, byte[] sealed, int length) {
        if (sealed.length != length + TAG_BYTES) {
            throw FileProblems.damaged(id, "chunk " + number + " has a wrong length");
        }
        return run(Cipher.DECRYPT_MODE, number, sealed);
    }

    private byte[] run(int mode, int number, byte[] input) {
        try {
            GcmWarmUp.before(input.length);
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            byte[] nonce =
                    ByteBuffer.allocate(NONCE_BYTES).putLong(0).putInt(number).array();
            cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
            cipher.updateAAD(HexFormat.of().parseHex(id.hex()));
            return cipher.doFinal(input);
        } catch (AEADBadTagException e) {
            throw FileProblems.damaged(id, "chunk " + number + " does not decrypt");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES-GCM", e);
        }
    }
}
