package io.unibus.store.snapshot;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The history of a room in a snapshot, without its messages.
 *
 * @param last the position of its newest message, even if that has expired; 0 if it never had one
 */
public record SnapshotHistory(RoomId room, HistoryPolicy policy, long last) {
    /** Returns the policies of the rooms that have a history, in the order of their records. */
    public static Map<RoomId, HistoryPolicy> policiesIn(SnapshotSource source) {
        Map<RoomId, HistoryPolicy> policies = new LinkedHashMap<>();
        try (SnapshotCursor records = source.from(SnapshotSection.ROOMS)) {
            while (records.next().orElse(null) instanceof SnapshotRecord.OfRoom record) {
                addPolicy(record, policies);
            }
        }
        return policies;
    }

    static void addPolicy(SnapshotRecord.OfRoom record, Map<RoomId, HistoryPolicy> policies) {
        record.room()
                .policy()
                .history()
                .ifPresent(policy -> policies.put(record.room().roomId(), policy));
    }
}
