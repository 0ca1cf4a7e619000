package io.unibus.store.packed;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A map from text to bytes, ordered by the UTF-8 of its keys. Like the leaves of a B-tree, its pages hold many entries in
 * one array, so an entry takes about a tenth more than its content; in a {@link TreeMap} it takes 100 bytes more. Not
 * thread-safe.
 */
public final class PackedMap {
    /** A longer page is split. A lookup scans one page, and a change copies it. */
    private static final int PAGE_BYTES = 2_048;

    private static final byte[] EMPTY = {};

    /** The pages by the least key that each may hold. A page is a sequence of keys and values. */
    private final TreeMap<byte[], byte[]> pages = new TreeMap<>(Arrays::compareUnsigned);

    private int size;

    /** The offsets of an entry in its page; both are those of its successor if the key is absent. */
    private record Slot(int begin, int end) {
        boolean isTaken() {
            return begin < end;
        }
    }

    public int size() {
        return size;
    }

    /** Returns a copy of the value of a key. */
    public Optional<byte[]> get(String key) {
        byte[] name = utf8(key);
        byte[] page = pageOf(name).getValue();
        Slot slot = find(page, name);
        if (!slot.isTaken()) {
            return Optional.empty();
        }
        PackedReader entry = new PackedReader(page, slot.begin());
        entry.skipBytes();
        return Optional.of(entry.bytes());
    }

    public void put(String key, byte[] value) {
        PackedWriter entry = new PackedWriter();
        entry.text(key);
        entry.bytes(value);
        size += replace(utf8(key), entry.toBytes()) ? 0 : 1;
    }

    public void remove(String key) {
        size -= replace(utf8(key), EMPTY) ? 1 : 0;
    }

    public void clear() {
        pages.clear();
        size = 0;
    }

    /** Returns the entries with greater keys than this one, in their order. Consume them before the map changes. */
    public Stream<Map.Entry<String, byte[]>> after(String key) {
        byte[] name = utf8(key);
        return pages.tailMap(pageOf(name).getKey()).values().stream().mapMulti((page, entries) -> {
            PackedReader reader = new PackedReader(page, find(page, name).end());
            while (reader.hasMore()) {
                entries.accept(Map.entry(reader.text(), reader.bytes()));
            }
        });
    }

    private Map.Entry<byte[], byte[]> pageOf(byte[] key) {
        Map.Entry<byte[], byte[]> page = pages.floorEntry(key);
        return page == null ? Map.entry(EMPTY, EMPTY) : page;
    }

    private static Slot find(byte[] page, byte[] key) {
        PackedReader reader = new PackedReader(page, 0);
        while (reader.hasMore()) {
            int begin = reader.offset();
            int order = reader.compareBytes(key);
            reader.skipBytes();
            if (order >= 0) {
                return new Slot(begin, order == 0 ? reader.offset() : begin);
            }
        }
        return new Slot(page.length, page.length);
    }

    /** Puts an encoded entry, or nothing, in the slot of a key. Returns whether the slot was taken. */
    private boolean replace(byte[] key, byte[] entry) {
        Map.Entry<byte[], byte[]> found = pageOf(key);
        byte[] page = found.getValue();
        Slot slot = find(page, key);
        int rest = page.length - slot.end();
        byte[] changed = ByteBuffer.allocate(slot.begin() + entry.length + rest)
                .put(page, 0, slot.begin())
                .put(entry)
                .put(page, slot.end(), rest)
                .array();
        store(found.getKey(), changed);
        return slot.isTaken();
    }

    private void store(byte[] leastKey, byte[] page) {
        int split = page.length > PAGE_BYTES ? middleEntry(page) : page.length;
        if (page.length == 0) {
            pages.remove(leastKey);
        } else if (split == page.length) {
            pages.put(leastKey, page);
        } else {
            pages.put(leastKey, Arrays.copyOf(page, split));
            pages.put(new PackedReader(page, split).bytes(), Arrays.copyOfRange(page, split, page.length));
        }
    }

    /** Returns the offset of the first entry in the second half of a page; its length if none begins there. */
    private static int middleEntry(byte[] page) {
        PackedReader reader = new PackedReader(page, 0);
        while (reader.offset() < page.length / 2) {
            reader.skipBytes();
            reader.skipBytes();
        }
        return reader.offset();
    }

    private static byte[] utf8(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }
}
