package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.inject.Inject;
import javax.inject.Singleton;

/**
 * Counts the callers that bus-auth {@code enforce} refuses, by endpoint and reason; with {@code soft}, those that it
 * would refuse, so that operators know when they can enforce it. Thread-safe.
 *
 * <p>Kept in memory, for at most {@value #MOST} pairs of endpoint and reason; further ones are counted without their
 * endpoint.
 */
@Singleton
public final class DenialCounter {
    static final int MOST = 10_000;

    private final InstantSource clock;
    private final Map<Key, Count> counts = new HashMap<>();

    @Inject
    public DenialCounter(InstantSource clock) {
        this.clock = clock;
    }

    /** The interfaces of a node that refuse callers. */
    public enum Door {
        HTTP("http"),
        BUS("bus");

        private final String key;

        Door(String key) {
            this.key = key;
        }

        /** Returns the name of this interface in metrics and in {@code /status}; it never changes. */
        public String key() {
            return key;
        }
    }

    private record Key(Door door, Optional<Endpoint> endpoint, DenialReason reason) {}

    private record Count(long number, Instant last) {}

    /**
     * The number of requests, logins or subscriptions of one endpoint that were refused for one reason, or would be.
     *
     * @param endpoint the endpoint that the caller named, proven or not; empty if it named none
     * @param last the time of the latest
     */
    public record Denial(Door door, Optional<Endpoint> endpoint, DenialReason reason, long count, Instant last) {}

    /** Counts one request, login or subscription. */
    public synchronized void count(Door door, Optional<Endpoint> endpoint, DenialReason reason) {
        Key key = new Key(door, endpoint, reason);
        if (counts.size() >= MOST && !counts.containsKey(key)) {
            key = new Key(door, Optional.empty(), reason);
        }
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        counts.merge(key, new Count(1, now), (old, one) -> new Count(old.number() + 1, now));
    }

    /** Returns all denials, the most frequent first. */
    public synchronized List<Denial> all() {
        List<Denial> denials = new ArrayList<>();
        counts.forEach((key, count) ->
                denials.add(new Denial(key.door(), key.endpoint(), key.reason(), count.number(), count.last())));
        denials.sort(Comparator.comparingLong(Denial::count).reversed());
        return denials;
    }

    /** Returns the number of denials at a door, for any reason. */
    public long total(Door door) {
        return Arrays.stream(DenialReason.values())
                .mapToLong(reason -> total(door, reason))
                .sum();
    }

    /** Returns the number of denials for a reason, of all endpoints together. */
    public synchronized long total(Door door, DenialReason reason) {
        return counts.entrySet().stream()
                .filter(entry -> entry.getKey().door() == door && entry.getKey().reason() == reason)
                .mapToLong(entry -> entry.getValue().number())
                .sum();
    }
}
