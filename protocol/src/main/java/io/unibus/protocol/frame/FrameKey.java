package io.unibus.protocol.frame;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/**
 * A secret key that can be wiped, unlike those of the Java runtime. A cipher keeps its own copy until it is initialized
 * with another key or garbage-collected. Thread-safe.
 */
final class FrameKey implements SecretKey {
    private static final long serialVersionUID = 1L;
    private static final String HMAC = "HmacSHA256";

    private final String algorithm;
    private final transient byte[] bytes;
    private transient boolean destroyed;

    /** @param bytes not copied */
    FrameKey(String algorithm, byte[] bytes) {
        this.algorithm = algorithm;
        this.bytes = bytes;
    }

    /** Returns the pseudorandom key of HKDF-SHA256 (RFC 5869, section 2.2). */
    static FrameKey extract(byte[] salt, byte[] secret) {
        return new FrameKey(HMAC, new FrameKey(HMAC, salt).hmac(secret));
    }

    /** Derives a key for AES-256 from this pseudorandom one: HKDF's expansion to 32 bytes, which is one block. */
    FrameKey expand(byte[] info) {
        byte[] block = Arrays.copyOf(info, info.length + 1);
        block[info.length] = 1;
        return new FrameKey("AES", hmac(block));
    }

    private byte[] hmac(byte[] text) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(this);
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no HMAC-SHA256", e);
        }
    }

    @Override
    public String getAlgorithm() {
        return algorithm;
    }

    @Override
    public String getFormat() {
        return "RAW";
    }

    @Override
    public synchronized byte[] getEncoded() {
        if (destroyed) {
            throw new IllegalStateException("the key was wiped");
        }
        return bytes.clone();
    }

    @Override
    public synchronized void destroy() {
        destroyed = true;
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public synchronized boolean isDestroyed() {
        return destroyed;
    }

    @Override
    public String toString() {
        return "FrameKey[<redacted>]";
    }
}
