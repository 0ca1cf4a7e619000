package io.unibus.client.internal.queue.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Keeps the values that were used last, up to a weight, and always the very last one. Thread-safe. */
public final class WeightedCache<K, V> {
    private record Weighed<V>(V value, long weight) {}

    private final long maxWeight;

    /** The least recently used first. */
    @GuardedBy("this")
    private final Map<K, Weighed<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private long weight;

    public WeightedCache(long maxWeight) {
        this.maxWeight = maxWeight;
    }

    /** Returns a value, or loads it without a lock. So two threads may load the same. */
    public V get(K key, Supplier<V> loader, ToLongFunction<V> weigher) {
        return find(key).orElseGet(() -> {
            V loaded = loader.get();
            put(key, loaded, weigher.applyAsLong(loaded));
            return loaded;
        });
    }

    private synchronized Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key)).map(Weighed::value);
    }

    public synchronized Optional<V> findAny(Predicate<K> matches) {
        return entries.keySet().stream().filter(matches).findFirst().flatMap(this::find);
    }

    public synchronized void put(K key, V value, long added) {
        Weighed<V> replaced = entries.put(key, new Weighed<>(value, added));
        weight += added - (replaced == null ? 0 : replaced.weight());
        for (var oldest = entries.values().iterator(); weight > maxWeight && entries.size() > 1; oldest.remove()) {
            weight -= oldest.next().weight();
        }
    }
}
