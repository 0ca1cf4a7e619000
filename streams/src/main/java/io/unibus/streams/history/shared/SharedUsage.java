package io.unibus.streams.history.shared;

import java.util.Map;

/**
 * The use of the shared streams at one moment.
 *
 * @param roomsByShard the number of histories in each shard
 * @param bytes the size of one replica of all shards
 */
public record SharedUsage(Map<Integer, Long> roomsByShard, long messages, long bytes, long maxBytes) {
    public static final SharedUsage NONE = new SharedUsage(Map.of(), 0, 0, 0);

    public SpaceLevel level() {
        return SpaceLevel.of(bytes, maxBytes);
    }

    public long rooms() {
        return roomsByShard.values().stream().mapToLong(Long::longValue).sum();
    }
}
