package io.unibus.client.internal.bus;

import io.nats.client.AuthHandler;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Logs a peer in to the bus by signing the server's nonce. Signs only texts in the form of a nonce: a malicious server
 * could ask for a signature over a request or a link. Everything else that an identity signs contains a byte that no
 * nonce has. Thread-safe.
 */
public final class BusLogin implements AuthHandler {
    private static final Pattern NONCE = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final byte[] NO_SIGNATURE = {};

    private final Identity identity;
    private final Runnable onForeignNonce;

    /** @param onForeignNonce called when a server asked for a signature over another text */
    public BusLogin(Identity identity, Runnable onForeignNonce) {
        this.identity = identity;
        this.onForeignNonce = onForeignNonce;
    }

    Endpoint endpoint() {
        return identity.endpoint();
    }

    /** Returns the signature of a nonce; empty for any other text, which fails the login. */
    @Override
    public byte[] sign(byte[] nonce) {
        if (!NONCE.matcher(new String(nonce, StandardCharsets.ISO_8859_1)).matches()) {
            onForeignNonce.run();
            return NO_SIGNATURE;
        }
        return identity.sign(nonce);
    }

    @Override
    public char[] getID() {
        return identity.endpoint().nkey().toCharArray();
    }

    @Override
    public char @Nullable [] getJWT() {
        return null;
    }
}
