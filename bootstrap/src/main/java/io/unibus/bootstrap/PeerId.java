package io.unibus.bootstrap;

import io.unibus.protocol.digest.Sha256Digest;
import java.nio.charset.StandardCharsets;

/**
 * Computes the ids by which servers know each other in their Raft groups. Servers that were restarted while another one was away
 * know only its id; it is then shown as {@code id:} and the id, which no name can be.
 */
public final class PeerId {
    /** Source: {@code getHash} of nats-server 2.15. */
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private static final int LENGTH = 8;
    private static final String PREFIX = "id:";
    private static final String UNKNOWN = "Server name unknown";

    private PeerId() {}

    /** Returns the id of the server with that name, or of one that is shown by its id. */
    public static String of(String name) {
        if (name.startsWith(PREFIX)) {
            return name.substring(PREFIX.length());
        }
        byte[] digest = Sha256Digest.of(name.getBytes(StandardCharsets.UTF_8));
        StringBuilder id = new StringBuilder();
        for (int i = 0; i < LENGTH; i++) {
            id.append(DIGITS.charAt((digest[i] & 0xff) % DIGITS.length()));
        }
        return id.toString();
    }

    /** Returns the name that a server gave for another one, or the id in its place when it knows no name. */
    static String shown(String name, String id) {
        return name.startsWith(UNKNOWN) && !id.isEmpty() ? PREFIX + id : name;
    }
}
