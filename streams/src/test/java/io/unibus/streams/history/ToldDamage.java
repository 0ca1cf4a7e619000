package io.unibus.streams.history;

import io.unibus.streams.damage.StreamDamage;
import io.unibus.streams.damage.StreamLoss;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Knows of the damage that a test tells it. Thread-safe. */
public final class ToldDamage implements StreamDamage {
    public final Set<String> suspected = ConcurrentHashMap.newKeySet();

    /** The nodes that are damaged in all streams. */
    public final Set<String> nodes = ConcurrentHashMap.newKeySet();

    private final Map<String, StreamLoss> losses = new ConcurrentHashMap<>();

    public void lose(String stream, long first, long last) {
        losses.put(stream, new StreamLoss(stream, first, last, Instant.now(), false, false));
    }

    @Override
    public void suspect(String stream) {
        suspected.add(stream);
    }

    @Override
    public Set<String> damagedNodes(String stream) {
        return nodes;
    }

    @Override
    public Optional<StreamLoss> lossOf(String stream) {
        return Optional.ofNullable(losses.get(stream));
    }
}
