package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileStatus;

/**
 * A complete stored file in a snapshot, without its chunks.
 *
 * @param attached the position in its queue's log at which a held file is attached; 0 for none
 */
public record FileEntry(RoomId room, FileStatus status, long attached) {
    void writeFields(JsonWriter json) {
        json.field("room_id", room.value());
        status.writeFields(json);
        json.field("attached", attached);
    }

    static FileEntry fromJson(JsonObject json) {
        FileEntry entry = new FileEntry(
                new RoomId(json.requiredString("room_id")), FileStatus.fromJson(json), json.requiredLong("attached"));
        json.refuseUnknownFields();
        if (!entry.status.isComplete()) {
            throw new MalformedException("snapshot", "the stored file has no descriptor");
        }
        return entry;
    }
}
