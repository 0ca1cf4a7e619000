package io.unibus.protocol.chain;

import io.unibus.protocol.SealedKey;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Seals the key of a queue's previous epoch under the key of the next one, so that each member can read the jobs that
 * were submitted before it joined.
 *
 * <p>The cipher is AES-256-GCM with a nonce of zeros. Its key is derived with the hash of the previous link, which
 * commits to the key that is sealed. So one key never seals two different texts.
 */
public final class PreviousRoomKey {
    /** The length of a sealed previous key, with its tag. */
    static final int BYTES = 48;

    private static final String LABEL = "unibus previous key v1";
    private static final String HMAC = "HmacSHA256";
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

    private PreviousRoomKey() {}

    /** Seals the key of a state's epoch for the link that follows the state. Neither key is kept. */
    static SealedKey seal(ChainState before, byte[] previousKey, byte[] roomKey) {
        try {
            return SealedKey.of(
                    cipher(Cipher.ENCRYPT_MODE, before.head().hash(), roomKey).doFinal(previousKey));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /**
     * Opens the key of the epoch before the one that a link began.
     *
     * @param roomKey the key of the link's epoch; not kept
     * @param earlier any link of the epoch before
     * @return empty unless the link holds the key to which {@code earlier} commits
     */
    public static Optional<byte[]> open(LinkContent link, byte[] roomKey, LinkContent earlier) {
        if (link.previousKey().isEmpty()) {
            return Optional.empty();
        }
        try {
            byte[] key = cipher(Cipher.DECRYPT_MODE, link.previous(), roomKey)
                    .doFinal(link.previousKey().get().bytes());
            return commitsTo(earlier, key) ? Optional.of(key) : Optional.empty();
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    static boolean commitsTo(LinkContent link, byte[] key) {
        return ChainDigests.roomKeyCommitment(link.room(), link.epoch(), key).equals(link.keyCommitment());
    }

    /** Returns a cipher whose key is the first block of HKDF-SHA256 (RFC 5869). */
    private static Cipher cipher(int mode, ChainDigest salt, byte[] roomKey) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(salt.bytes(), HMAC));
        mac.init(takeKey(mac.doFinal(roomKey), HMAC));
        mac.update(new FieldWriter(LABEL).toBytes());
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, takeKey(mac.doFinal(new byte[] {1}), "AES"), NONCE);
        return cipher;
    }

    /** Copies bytes into a key, and wipes them. */
    private static SecretKeySpec takeKey(byte[] bytes, String algorithm) {
        SecretKeySpec key = new SecretKeySpec(bytes, algorithm);
        Arrays.fill(bytes, (byte) 0);
        return key;
    }

    private static IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException("this Java runtime lacks HMAC-SHA256 or AES-GCM", cause);
    }
}
