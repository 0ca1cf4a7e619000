package io.unibus.protocol.frame;

import io.unibus.protocol.Endpoint;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The valid Ed25519 public key of a sender, for verifying many signatures. Immutable. */
abstract class SenderKey {
    /** True if BouncyCastle can keep a key decoded, as newer versions do. That saves time for each frame. */
    private static final boolean KEEPS_POINTS = keepsPoints();

    private static final int MAX_REMEMBERED = 1_024;

    /** The keys that were found valid. That costs about as much as a signature, and each session and announcement needs it. */
    private static final Map<Endpoint, SenderKey> VALID = new ConcurrentHashMap<>();

    /** Returns the key; empty when it is invalid: anybody could sign for a point of small order. */
    static Optional<SenderKey> of(Endpoint sender) {
        if (VALID.size() > MAX_REMEMBERED) {
            VALID.clear();
        }
        return Optional.ofNullable(
                VALID.computeIfAbsent(sender, first -> check(first.publicKey()).orElse(null)));
    }

    private static Optional<SenderKey> check(byte[] key) {
        return KEEPS_POINTS ? Decoded.validate(key) : Encoded.validate(key);
    }

    /** Verifies pure Ed25519 (RFC 8032, section 5.1.7) with the first 64 bytes of {@code signature}. */
    abstract boolean hasSigned(byte[] text, byte[] signature);

    private static boolean keepsPoints() {
        try {
            Ed25519.class.getMethod("validatePublicKeyFullExport", byte[].class, int.class);
            return true;
        } catch (NoSuchMethodException e) {
            return false;
        }
    }

    private static final class Decoded extends SenderKey {
        private final Ed25519.PublicPoint point;

        private Decoded(Ed25519.PublicPoint point) {
            this.point = point;
        }

        static Optional<SenderKey> validate(byte[] key) {
            return Optional.ofNullable(Ed25519.validatePublicKeyFullExport(key, 0))
                    .map(Decoded::new);
        }

        @Override
        boolean hasSigned(byte[] text, byte[] signature) {
            return Ed25519.verify(signature, 0, point, text, 0, text.length);
        }
    }

    private static final class Encoded extends SenderKey {
        private final byte[] key;

        private Encoded(byte[] key) {
            this.key = key;
        }

        static Optional<SenderKey> validate(byte[] key) {
            return Ed25519.validatePublicKeyFull(key, 0) ? Optional.of(new Encoded(key)) : Optional.empty();
        }

        @Override
        boolean hasSigned(byte[] text, byte[] signature) {
            return Ed25519.verify(signature, 0, key, 0, text, 0, text.length);
        }
    }
}
