package io.unibus.store.transfer;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import java.util.Optional;

/**
 * The numbers of users and rooms that an import stores before it writes the first of them. No user is ever removed, and a
 * deleted room leaves a tombstone, so buckets with fewer are half imported.
 */
record ImportGoal(long users, long rooms) {
    /** The key in the bucket of users. */
    static final String KEY = "_import_goal";

    static ImportGoal of(SnapshotSource source) {
        long users = 0;
        long rooms = 0;
        try (SnapshotCursor records = source.all()) {
            for (var record = records.next(); record.isPresent(); record = records.next()) {
                SnapshotSection section = record.get().section();
                if (section == SnapshotSection.USERS) {
                    users++;
                } else if (section == SnapshotSection.ROOMS) {
                    rooms++;
                } else {
                    break;
                }
            }
        }
        return new ImportGoal(users, rooms);
    }

    /** Returns what the buckets lack of this goal, as a clause for people. */
    Optional<String> shortfallOf(SnapshotRows rows) {
        long foundUsers = Math.min(users, rows.count(SnapshotRows.Kind.USER));
        long foundRooms = Math.min(rooms, rows.count(SnapshotRows.Kind.ROOM));
        return foundUsers == users && foundRooms == rooms
                ? Optional.empty()
                : Optional.of("an import has written only " + foundUsers + " of " + users + " users and " + foundRooms
                        + " of " + rooms + " rooms; run it again unless it still runs");
    }

    static ImportGoal fromJson(byte[] bytes) {
        JsonObject json = JsonObject.parse(bytes);
        return new ImportGoal(json.requiredLong("users"), json.requiredLong("rooms"));
    }

    byte[] toJson() {
        return JsonWriter.object(json -> {
            json.field("users", users);
            json.field("rooms", rooms);
        });
    }
}
