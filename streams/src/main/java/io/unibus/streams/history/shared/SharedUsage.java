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

    /** The steps in which the shared streams run out of space. Each includes those before it. */
    public enum SpaceLevel {
        AMPLE(0),
        /** The status has a warning. */
        SHORT(80),
        NO_NEW_ROOMS(90),
        NO_WRITES_OF_LARGEST_USER(95),
        NO_WRITES(100);

        private final int percent;

        SpaceLevel(int percent) {
            this.percent = percent;
        }

        static SpaceLevel of(long bytes, long maxBytes) {
            SpaceLevel reached = AMPLE;
            for (SpaceLevel level : values()) {
                reached = bytes * 100.0 >= (double) maxBytes * level.percent ? level : reached;
            }
            return reached;
        }

        public boolean isAtLeast(SpaceLevel other) {
            return percent >= other.percent;
        }
    }
}
