package io.unibus.node.bus.keys;

import io.nats.client.AuthHandler;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Logs in to the server with a key, by signing its nonce. */
public record KeyLogin(String publicKey, UnaryOperator<byte[]> signer) implements AuthHandler {
    public KeyLogin(BusKeys user) {
        this(user.publicKey(), user::signNonce);
    }

    @Override
    public byte[] sign(byte[] nonce) {
        return signer.apply(nonce);
    }

    @Override
    public char[] getID() {
        return publicKey.toCharArray();
    }

    @Override
    public char @Nullable [] getJWT() {
        return null;
    }
}
