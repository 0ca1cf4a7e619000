package io.unibus.client;

import static org.bouncycastle.util.Arrays.concatenate;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.modes.ChaCha20Poly1305;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * HPKE (RFC 9180) in base mode with DHKEM(X25519, HKDF-SHA256), HKDF-SHA256 and ChaCha20-Poly1305. Keys are raw X25519
 * keys. Composed of BouncyCastle's primitives, since programs may bring version 1.70, which has no HPKE.
 */
final class Hpke {
    private static final byte[] EMPTY = {};
    private static final byte[] VERSION = ascii("HPKE-v1");
    private static final byte[] KEM_SUITE = {'K', 'E', 'M', 0, 0x20};
    private static final byte[] SUITE = {'H', 'P', 'K', 'E', 0, 0x20, 0, 1, 0, 3};
    private static final byte[] MODE_BASE = {0};
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Hpke() {}

    /** The encapsulated key and the ciphertext. */
    static final class Sealed {
        private final byte[] encapsulated;
        private final byte[] ciphertext;

        Sealed(byte[] encapsulated, byte[] ciphertext) {
            this.encapsulated = encapsulated;
            this.ciphertext = ciphertext;
        }

        byte[] encapsulated() {
            return encapsulated;
        }

        byte[] ciphertext() {
            return ciphertext;
        }
    }

    /** One side of a sequence of messages (section 5.2). Not thread-safe. */
    static final class Context {
        private final byte[] encapsulated;
        private final KeyParameter key;
        private final byte[] baseNonce;
        private long sequence;

        private Context(byte[] encapsulated, KeyParameter key, byte[] baseNonce) {
            this.encapsulated = encapsulated;
            this.key = key;
            this.baseNonce = baseNonce;
        }

        byte[] encapsulated() {
            return encapsulated;
        }

        byte[] seal(byte[] associatedData, byte[] plaintext) {
            try {
                return next(true, associatedData, plaintext);
            } catch (InvalidCipherTextException e) {
                throw new IllegalStateException("encryption cannot fail on its input", e);
            }
        }

        /** @throws InvalidCipherTextException when it is not the next message that the sender has sealed */
        byte[] open(byte[] associatedData, byte[] ciphertext) throws InvalidCipherTextException {
            return next(false, associatedData, ciphertext);
        }

        private byte[] next(boolean seals, byte[] associatedData, byte[] input) throws InvalidCipherTextException {
            ByteBuffer nonce = ByteBuffer.wrap(baseNonce.clone());
            nonce.putLong(NONCE_BYTES - Long.BYTES, nonce.getLong(NONCE_BYTES - Long.BYTES) ^ sequence);
            ChaCha20Poly1305 cipher = new ChaCha20Poly1305();
            cipher.init(seals, new AEADParameters(key, TAG_BITS, nonce.array(), associatedData));
            byte[] output = new byte[cipher.getOutputSize(input.length)];
            cipher.doFinal(output, cipher.processBytes(input, 0, input.length, output, 0));
            sequence++;
            return output;
        }
    }

    /** Seals one message with empty associated data. */
    static Sealed seal(byte[] recipientPublicKey, byte[] info, byte[] plaintext) {
        Context context = sender(recipientPublicKey, info);
        return new Sealed(context.encapsulated(), context.seal(EMPTY, plaintext));
    }

    /**
     * Returns the plaintext of what {@link #seal} has returned.
     *
     * @throws InvalidCipherTextException when the key or the info differ from those used for sealing, or any byte was
     *     changed
     */
    static byte[] open(byte[] privateKey, byte[] publicKey, byte[] info, Sealed sealed)
            throws InvalidCipherTextException {
        return recipient(privateKey, publicKey, info, sealed.encapsulated()).open(EMPTY, sealed.ciphertext());
    }

    /** Returns a context for sealing, with a new ephemeral key. */
    static Context sender(byte[] recipientPublicKey, byte[] info) {
        byte[] ephemeral = new byte[X25519.SCALAR_SIZE];
        X25519.generatePrivateKey(RANDOM, ephemeral);
        try {
            byte[] encapsulated = new byte[X25519.POINT_SIZE];
            X25519.generatePublicKey(ephemeral, 0, encapsulated, 0);
            return schedule(agree(ephemeral, recipientPublicKey), encapsulated, recipientPublicKey, info);
        } catch (InvalidCipherTextException e) {
            throw new IllegalArgumentException("the recipient's key is a point of low order", e);
        } finally {
            Arrays.fill(ephemeral, (byte) 0);
        }
    }

    /**
     * Returns a context for opening.
     *
     * @throws InvalidCipherTextException when the encapsulated key is not valid
     */
    static Context recipient(byte[] privateKey, byte[] publicKey, byte[] info, byte[] encapsulated)
            throws InvalidCipherTextException {
        return schedule(agree(privateKey, encapsulated), encapsulated, publicKey, info);
    }

    /** Returns the Diffie-Hellman value, unless it is all zeros, as for a point of low order (section 7.1.4). */
    private static byte[] agree(byte[] privateKey, byte[] publicKey) throws InvalidCipherTextException {
        byte[] agreed = new byte[X25519.POINT_SIZE];
        if (publicKey.length != X25519.POINT_SIZE
                || !X25519.calculateAgreement(privateKey, 0, publicKey, 0, agreed, 0)) {
            throw new InvalidCipherTextException("the key is not a valid public key");
        }
        return agreed;
    }

    /** Derives the shared secret (section 4.1) and from it the context (section 5.1), and wipes what led to them. */
    private static Context schedule(byte[] agreed, byte[] encapsulated, byte[] recipientPublicKey, byte[] info) {
        byte[] extracted = extract(KEM_SUITE, EMPTY, "eae_prk", agreed);
        byte[] shared =
                expand(KEM_SUITE, extracted, "shared_secret", concatenate(encapsulated, recipientPublicKey), KEY_BYTES);
        byte[] context = concatenate(
                MODE_BASE, extract(SUITE, EMPTY, "psk_id_hash", EMPTY), extract(SUITE, EMPTY, "info_hash", info));
        byte[] secret = extract(SUITE, shared, "secret", EMPTY);
        byte[] key = expand(SUITE, secret, "key", context, KEY_BYTES);
        Context scheduled = new Context(
                encapsulated, new KeyParameter(key), expand(SUITE, secret, "base_nonce", context, NONCE_BYTES));
        List.of(agreed, extracted, shared, secret, key).forEach(bytes -> Arrays.fill(bytes, (byte) 0));
        return scheduled;
    }

    private static byte[] extract(byte[] suite, byte[] salt, String label, byte[] input) {
        return hmac(KEY_BYTES, salt, VERSION, suite, ascii(label), input);
    }

    /** Expands to at most 32 bytes, which is the first block of HKDF (RFC 5869, section 2.3). */
    private static byte[] expand(byte[] suite, byte[] key, String label, byte[] info, int length) {
        return hmac(length, key, new byte[] {0, (byte) length}, VERSION, suite, ascii(label), info, new byte[] {1});
    }

    private static byte[] hmac(int length, byte[] key, byte[]... parts) {
        HMac mac = new HMac(new SHA256Digest());
        mac.init(new KeyParameter(key));
        for (byte[] part : parts) {
            mac.update(part, 0, part.length);
        }
        byte[] result = new byte[mac.getMacSize()];
        mac.doFinal(result, 0);
        return length == result.length ? result : Arrays.copyOf(result, length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
