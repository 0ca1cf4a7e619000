package io.unibus.store.snapshot;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The history of a room in a snapshot, without its messages.
 *
 * @param last the position of its newest message, even if that has expired; 0 if it never had one
 */
public record SnapshotHistory(RoomId room, HistoryPolicy policy, long last, boolean isQueue, OptionalInt shard) {
    /** Creates the history of a room that has a stream of its own, and is not a queue. */
    public SnapshotHistory(RoomId room, HistoryPolicy policy, long last) {
        this(room, policy, last, false, OptionalInt.empty());
    }

    public static SnapshotHistory of(RoomId room, PlacedPolicy place, long last) {
        return new SnapshotHistory(
                room,
                place.policy().history().orElseThrow(),
                last,
                place.policy().isQueue(),
                place.shard());
    }

    /** Returns the places of the rooms that have a history, in the order of their records. */
    public static Map<RoomId, PlacedPolicy> placesIn(SnapshotSource source) {
        Map<RoomId, PlacedPolicy> places = new LinkedHashMap<>();
        try (SnapshotCursor records = source.from(SnapshotSection.ROOMS)) {
            while (records.next().orElse(null) instanceof SnapshotRecord.OfRoom record) {
                addPlace(record, places);
            }
        }
        return places;
    }

    static void addPlace(SnapshotRecord.OfRoom record, Map<RoomId, PlacedPolicy> places) {
        if (record.room().policy().history().isPresent()) {
            places.put(record.room().roomId(), new PlacedPolicy(record.room().policy(), record.shard()));
        }
    }
}
