package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;

/** A room whose history was not copied, or not to its end, and the reason. */
public record HistoryFailure(RoomId room, String reason) {
    /** Stands in place of a room for damaged records, so that earlier releases also read the snapshot as partial. */
    static final RoomId RECORDS = new RoomId("UNIBUS_RECORDS");

    /** Returns whether this tells of {@linkplain SnapshotSource#damage damaged records}, and not of a history. */
    public boolean isOfRecords() {
        return room.equals(RECORDS);
    }

    public void writeFields(JsonWriter json) {
        json.field("room_id", room.value());
        json.field("reason", reason);
    }

    static HistoryFailure fromJson(JsonObject json) {
        HistoryFailure failure =
                new HistoryFailure(new RoomId(json.requiredString("room_id")), json.requiredString("reason"));
        json.refuseUnknownFields();
        return failure;
    }
}
