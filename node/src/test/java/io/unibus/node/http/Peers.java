package io.unibus.node.http;

import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.Store;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.IntStream;

/** The callers in tests. */
public final class Peers {
    public static final Endpoint ALICE = endpoint(1);
    static final Endpoint BOB = endpoint(2);
    static final Endpoint CAROL = endpoint(3);
    public static final Endpoint ADMIN = endpoint(4);
    static final Endpoint REVOKED = endpoint(5);

    private static final Instant LONG_AGO = Instant.parse("2026-01-01T00:00:00Z");

    private Peers() {}

    /** Returns an endpoint, always the same for a number. */
    static Endpoint endpoint(int number) {
        return identity(number).endpoint();
    }

    /** Returns an identity, always the same for a number. */
    static Identity identity(int number) {
        return Identity.generate(new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                Arrays.fill(bytes, (byte) number);
            }
        });
    }

    /** Returns the identity of one of these endpoints. */
    public static Identity identityOf(Endpoint endpoint) {
        return IntStream.rangeClosed(1, 5)
                .mapToObj(Peers::identity)
                .filter(identity -> identity.endpoint().equals(endpoint))
                .findFirst()
                .orElseThrow();
    }

    /** Adds {@link #ADMIN} to the allowlist, and adds and revokes {@link #REVOKED}. */
    public static void addTo(Store store) {
        store.addUser(User.active(ADMIN, new Handle("admin"), UserRole.ADMIN, LONG_AGO));
        store.addUser(User.active(REVOKED, new Handle("mallory"), UserRole.MEMBER, LONG_AGO));
        store.revokeUser(REVOKED, LONG_AGO);
    }
}
