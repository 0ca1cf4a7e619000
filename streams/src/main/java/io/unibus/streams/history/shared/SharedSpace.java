package io.unibus.streams.history.shared;

import io.unibus.protocol.RoomId;
import io.unibus.store.RoomPayer;
import io.unibus.streams.history.shared.SharedUsage.SpaceLevel;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Decides what the budget of the shared streams still allows. Thread-safe. */
final class SharedSpace {
    /** Users near the largest count as the largest, or two of them would take turns. */
    private static final double NEAR = 0.9;

    private final SharedIndex index;
    private final ShardWatch watch;
    private final LongSupplier mostBytes;
    private final Function<Map<RoomPayer, Long>, Set<RoomPayer>> exhausted;

    private volatile long limit = Long.MAX_VALUE;
    private volatile long largest;

    /** @param mostBytes returns the budget; it may ask the store */
    SharedSpace(
            SharedIndex index,
            ShardWatch watch,
            LongSupplier mostBytes,
            Function<Map<RoomPayer, Long>, Set<RoomPayer>> exhausted) {
        this.exhausted = exhausted;
        this.index = index;
        this.watch = watch;
        this.mostBytes = mostBytes;
    }

    /** Reads the budget and the sizes of the users again. */
    void refresh() {
        Map<RoomPayer, Long> stored = index.bytesByOwner();
        largest = stored.values().stream().mapToLong(Long::longValue).max().orElse(0);
        index.setExhausted(exhausted.apply(stored));
        limit = mostBytes.getAsLong();
    }

    SharedUsage usage() {
        return new SharedUsage(index.roomsByShard(), index.messages(), watch.bytes(), limit);
    }

    boolean refusesWrites(RoomId room) {
        SpaceLevel level = SpaceLevel.of(watch.bytes(), limit);
        return level == SpaceLevel.NO_WRITES
                || index.isOwnerExhausted(room)
                || (level == SpaceLevel.NO_WRITES_OF_LARGEST_USER && index.bytesOfOwner(room) > NEAR * largest);
    }
}
