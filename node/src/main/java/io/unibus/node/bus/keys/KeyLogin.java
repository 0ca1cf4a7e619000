package io.unibus.node.bus.keys;

import io.nats.client.AuthHandler;
import org.jspecify.annotations.Nullable;

/** Logs in to the server with a key, by signing its nonce. */
public final class KeyLogin implements AuthHandler {
    private final BusKeys user;

    public KeyLogin(BusKeys user) {
        this.user = user;
    }

    @Override
    public byte[] sign(byte[] nonce) {
        return user.signNonce(nonce);
    }

    @Override
    public char[] getID() {
        return user.publicKey().toCharArray();
    }

    @Override
    public char @Nullable [] getJWT() {
        return null;
    }
}
