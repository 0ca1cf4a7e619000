package io.unibus.protocol;

import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Verifies the signatures of requests, logins and links: pure Ed25519 (RFC 8032, section 5.1.7). Thread-safe. */
public final class EndpointSignatures {
    private EndpointSignatures() {}

    /**
     * Returns whether an endpoint has signed a message. Returns false for a signature of other than 64 bytes, and for a key
     * of small order, for which anybody could sign.
     */
    public static boolean isValid(Endpoint signer, byte[] message, byte[] signature) {
        return signature.length == Ed25519.SIGNATURE_SIZE
                && Ed25519.verify(signature, 0, signer.publicKey(), 0, message, 0, message.length);
    }
}
