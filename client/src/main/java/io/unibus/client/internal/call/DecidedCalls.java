package io.unibus.client.internal.call;

import java.util.Map;
import java.util.TreeMap;

/**
 * The numbers of the calls of one instance that a worker has taken or refused, as ranges. When there are too many, the oldest gap
 * counts as decided: a call may then be refused that never came, but none is decided twice.
 */
final class DecidedCalls {
    private static final int MAX_RANGES = 64;

    /** The last number of each range, by its first. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    boolean contains(long number) {
        Map.Entry<Long, Long> below = ranges.floorEntry(number);
        return below != null && number <= below.getValue();
    }

    /** Adds a number, and returns whether it is new. */
    boolean add(long number) {
        Map.Entry<Long, Long> below = ranges.floorEntry(number);
        if (below != null && number <= below.getValue()) {
            return false;
        }
        Long above = ranges.remove(number + 1);
        ranges.put(
                below != null && below.getValue() == number - 1 ? below.getKey() : number,
                above == null ? number : above);
        if (ranges.size() > MAX_RANGES) {
            long first = ranges.pollFirstEntry().getKey();
            ranges.put(first, ranges.pollFirstEntry().getValue());
        }
        return true;
    }
}
