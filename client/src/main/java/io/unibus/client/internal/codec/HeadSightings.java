package io.unibus.client.internal.codec;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.FrameHeader;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Records the last link that each sender of a room knew, according to its frames. Thread-safe. */
public final class HeadSightings {
    private final Map<Endpoint, Sighting> latest = new ConcurrentHashMap<>();

    private record Sighting(long number, long nanoTime) {}

    /** Records an accepted frame. */
    void note(FrameHeader header, long nanoTime) {
        latest.merge(
                header.sender(),
                new Sighting(header.head().number(), nanoTime),
                (before, now) -> new Sighting(Math.max(before.number(), now.number()), now.nanoTime()));
    }

    /**
     * Returns the endpoints among the given ones that have sent a frame lately, but none that shows knowledge of a
     * link.
     */
    public Set<Endpoint> outdated(Set<Endpoint> endpoints, long number, Duration period, long nanoTime) {
        Set<Endpoint> outdated = new TreeSet<>();
        for (Endpoint endpoint : endpoints) {
            Sighting seen = latest.get(endpoint);
            if (seen != null && nanoTime - seen.nanoTime() < period.toNanos() && seen.number() < number) {
                outdated.add(endpoint);
            }
        }
        return outdated;
    }
}
