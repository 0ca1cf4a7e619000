package io.unibus.node.http.auth;

import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Remembers the nonces of verified requests for at least as long as a request could be replayed. Limited per endpoint
 * and in total. Thread-safe.
 */
final class NonceCache {
    /** The outcomes of {@link #enter}. */
    enum Outcome {
        FRESH,
        SEEN,
        /** The limit is reached, and the nonce was not remembered. */
        TOO_MANY
    }

    private static final int MAX_PER_ENDPOINT = 100_000;
    private static final int MOST = 200_000;

    private final Duration lifetime;
    private final LongSupplier nanoTime;
    /** The nonces of the present period. A period lasts {@link #lifetime}. */
    private Map<Endpoint, Set<String>> present = new HashMap<>();

    /** The nonces of the previous period. */
    private Map<Endpoint, Set<String>> previous = new HashMap<>();

    private int presentSize;
    private long periodBegin;

    /** @param lifetime the least time for which a nonce is remembered */
    NonceCache(Duration lifetime, LongSupplier nanoTime) {
        this.lifetime = lifetime;
        this.nanoTime = nanoTime;
        this.periodBegin = nanoTime.getAsLong();
    }

    /** Remembers a nonce that an endpoint has signed, unless it was used before. */
    synchronized Outcome enter(Endpoint endpoint, String nonce) {
        rotatePeriods();
        if (previous.getOrDefault(endpoint, Set.of()).contains(nonce)) {
            return Outcome.SEEN;
        }
        Set<String> own = present.computeIfAbsent(endpoint, first -> new HashSet<>());
        if (own.contains(nonce)) {
            return Outcome.SEEN;
        }
        if (own.size() >= MAX_PER_ENDPOINT || presentSize >= MOST) {
            return Outcome.TOO_MANY;
        }
        own.add(nonce);
        presentSize++;
        return Outcome.FRESH;
    }

    private void rotatePeriods() {
        long age = nanoTime.getAsLong() - periodBegin;
        if (age < lifetime.toNanos()) {
            return;
        }
        previous = age < 2 * lifetime.toNanos() ? present : new HashMap<>();
        present = new HashMap<>();
        presentSize = 0;
        periodBegin = nanoTime.getAsLong();
    }
}
