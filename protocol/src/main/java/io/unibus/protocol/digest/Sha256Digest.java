package io.unibus.protocol.digest;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** SHA-256 without the checked exception. */
public final class Sha256Digest {
    private static final MessageDigest UNUSED = find();

    private Sha256Digest() {}

    public static byte[] of(byte[] bytes) {
        return create().digest(bytes);
    }

    /** Returns a copy of one instance, since the search for a provider costs more than a short digest. */
    public static MessageDigest create() {
        try {
            return (MessageDigest) UNUSED.clone();
        } catch (CloneNotSupportedException e) {
            return find();
        }
    }

    private static MessageDigest find() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
