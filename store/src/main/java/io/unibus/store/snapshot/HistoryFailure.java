package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;

/** A room whose history was not copied, or not to its end, and the reason. */
public record HistoryFailure(RoomId room, String reason) {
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
