package io.unibus.client.internal.send;

import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;

/**
 * The ids of the messages that a client has published last: 16 random bytes each, which others cannot guess.
 * Thread-safe.
 */
public final class SentIds {
    private static final int MAX_KNOWN = 8_192;
    private static final int BYTES = 16;

    private final SecureRandom random;
    private final Set<String> known = new HashSet<>();
    private final ArrayDeque<String> inOrder = new ArrayDeque<>();

    public SentIds(SecureRandom random) {
        this.random = random;
    }

    public String next() {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        String id = HexFormat.of().formatHex(bytes);
        synchronized (this) {
            known.add(id);
            inOrder.add(id);
            if (inOrder.size() > MAX_KNOWN) {
                known.remove(inOrder.remove());
            }
        }
        return id;
    }

    public synchronized boolean contains(String id) {
        return known.contains(id);
    }
}
