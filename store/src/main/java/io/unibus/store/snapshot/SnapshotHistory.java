package io.unibus.store.snapshot;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The history of a room in a snapshot, without its messages.
 *
 * @param last the position of its newest message, even if that has expired; 0 if it never had one
 */
public record SnapshotHistory(RoomId room, HistoryPolicy policy, long last, boolean isQueue) {
    /** Creates the history of a room that is not a queue. */
    public SnapshotHistory(RoomId room, HistoryPolicy policy, long last) {
        this(room, policy, last, false);
    }

    /** @param policy has a history */
    public static SnapshotHistory of(RoomId room, RoomPolicy policy, long last) {
        return new SnapshotHistory(room, policy.history().orElseThrow(), last, policy.isQueue());
    }

    /** Returns the policies of the rooms that have a history, in the order of their records. */
    public static Map<RoomId, RoomPolicy> policiesIn(SnapshotSource source) {
        Map<RoomId, RoomPolicy> policies = new LinkedHashMap<>();
        try (SnapshotCursor records = source.from(SnapshotSection.ROOMS)) {
            while (records.next().orElse(null) instanceof SnapshotRecord.OfRoom record) {
                addPolicy(record, policies);
            }
        }
        return policies;
    }

    static void addPolicy(SnapshotRecord.OfRoom record, Map<RoomId, RoomPolicy> policies) {
        if (record.room().policy().history().isPresent()) {
            policies.put(record.room().roomId(), record.room().policy());
        }
    }
}
