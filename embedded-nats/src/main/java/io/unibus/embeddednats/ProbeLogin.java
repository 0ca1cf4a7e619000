package io.unibus.embeddednats;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The login with which the supervisor checks that a started nats-server answers. It must not depend on an auth
 * callout, which may not be answered yet.
 */
@FunctionalInterface
public interface ProbeLogin {
    /**
     * Returns the authentication fields of the protocol's CONNECT message.
     *
     * @param nonce the server's challenge; empty when it sent none
     */
    Map<String, String> connectFields(String nonce);

    /** Returns no login, for a server without authentication. */
    static ProbeLogin none() {
        return nonce -> Map.of();
    }

    static ProbeLogin password(String user, Secret password) {
        return nonce -> Map.of("user", user, "pass", password.reveal());
    }

    /**
     * Returns a login that signs the server's nonce.
     *
     * @param signer returns the Ed25519 signature (64 bytes) of the given bytes by the private part of that key
     */
    static ProbeLogin nkey(String publicKey, UnaryOperator<byte[]> signer) {
        return nonce -> Map.of(
                "nkey",
                publicKey,
                "sig",
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(signer.apply(nonce.getBytes(StandardCharsets.US_ASCII))));
    }
}
