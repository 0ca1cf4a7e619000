package io.unibus.store;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Selects a page of a list that is ordered by a key. The next page begins after the last key of the one before, so an
 * entry that exists throughout is read exactly once, whatever is added or removed meanwhile.
 *
 * @param after the key before the first entry of the page; empty for the beginning of the list
 * @param limit the largest number of entries, at least 1
 */
public record PageRequest<K extends Comparable<K>>(Optional<K> after, int limit) {
    public PageRequest {
        if (limit < 1) {
            throw new IllegalArgumentException("a page has at least one entry, not " + limit);
        }
    }

    /** Returns the request for the first page. */
    public static <K extends Comparable<K>> PageRequest<K> first(int limit) {
        return new PageRequest<>(Optional.<K>empty(), limit);
    }

    /** Returns the entries of this page from a map. */
    public <V> Stream<V> of(SortedMap<K, V> all) {
        return after.map(key -> all.tailMap(key)).orElse(all).entrySet().stream()
                .filter(entry -> !entry.getKey().equals(after.orElse(null)))
                .map(Map.Entry::getValue)
                .limit(limit);
    }
}
