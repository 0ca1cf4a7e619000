package io.unibus.store;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map over a sorted list of keys, whose values are looked up by position. It has no object for each
 * entry, and the values can stay encoded until somebody asks for them. Finds a key by binary search.
 */
@SuppressWarnings("JdkObsolete") // the records that hold it promise no more than a SortedMap
public final class SortedListMap<K extends Comparable<K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final List<K> keys;
    private final IntFunction<V> valueAt;

    /**
     * Creates a map without copying anything.
     *
     * @param keys distinct, in ascending order, with fast random access; must never change
     * @param valueAt returns the value of the key at a position, always an equal one
     */
    public SortedListMap(List<K> keys, IntFunction<V> valueAt) {
        this.keys = keys;
        this.valueAt = valueAt;
    }

    /** Returns an immutable copy of a map, in the natural order of its keys; the map itself if it is of this class. */
    public static <K extends Comparable<K>, V> SortedListMap<K, V> copyOf(Map<K, V> map) {
        if (map instanceof SortedListMap<K, V> immutable) {
            return immutable;
        }
        SortedMap<K, V> sorted = new TreeMap<>(map);
        return new SortedListMap<>(List.copyOf(sorted.keySet()), List.copyOf(sorted.values())::get);
    }

    @Override
    public @Nullable V get(Object key) {
        int position = search(key);
        return position < 0 ? null : valueAt.apply(position);
    }

    @Override
    public boolean containsKey(Object key) {
        return search(key) >= 0;
    }

    @SuppressWarnings("unchecked") // a key of another type fails the comparison, as in any sorted map
    private int search(Object key) {
        return Collections.binarySearch(keys, (K) key);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return IntStream.range(0, keys.size())
                        .mapToObj(position -> Map.entry(keys.get(position), valueAt.apply(position)))
                        .iterator();
            }

            @Override
            public int size() {
                return keys.size();
            }
        };
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        for (int position = 0; position < keys.size(); position++) {
            action.accept(keys.get(position), valueAt.apply(position));
        }
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return null;
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return range(ceiling(from), ceiling(to));
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return range(0, ceiling(to));
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return range(ceiling(from), keys.size());
    }

    private int ceiling(K key) {
        int position = search(key);
        return position < 0 ? -position - 1 : position;
    }

    private SortedMap<K, V> range(int from, int to) {
        return new SortedListMap<>(keys.subList(from, to), position -> valueAt.apply(from + position));
    }

    @Override
    public K firstKey() {
        return keys.iterator().next();
    }

    @Override
    public K lastKey() {
        return keys.listIterator(keys.size()).previous();
    }
}
