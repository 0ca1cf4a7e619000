package io.unibus.store.records;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.invitation.RegisteredInvitation;
import java.util.Optional;

/**
 * The record of an invitation.
 *
 * @param imported the id of the import that wrote it; empty once a node has changed it
 */
public record InvitationRecord(RegisteredInvitation invitation, Optional<String> imported) {
    public static InvitationRecord fromJson(byte[] bytes) {
        JsonObject json = JsonObject.parse(bytes);
        InvitationRecord record = new InvitationRecord(
                RegisteredInvitation.fromJson(json.object("invitation")
                        .orElseThrow(() -> new MalformedException("json", "field invitation is missing"))),
                json.string("imported"));
        json.refuseUnknownFields();
        return record;
    }

    public byte[] toJson() {
        return JsonWriter.object(json -> {
            json.object("invitation", invitation::writeFields);
            imported.ifPresent(change -> json.field("imported", change));
        });
    }
}
