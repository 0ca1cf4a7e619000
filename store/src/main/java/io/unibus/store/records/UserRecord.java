package io.unibus.store.records;

import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.User;
import io.unibus.store.MillisPrecision;
import java.time.Instant;
import java.util.Optional;

/**
 * The record of a user.
 *
 * @param added the id of the change that added or promoted the user
 * @param revoked the id of the change that revoked the user
 */
public record UserRecord(User user, String added, Optional<String> revoked) {
    public static UserRecord added(User user, String change) {
        return new UserRecord(MillisPrecision.truncate(user), change, Optional.empty());
    }

    public UserRecord renamed(Handle handle, Instant at) {
        return new UserRecord(MillisPrecision.truncate(user.renamed(handle, at)), added, revoked);
    }

    /** Returns the record with the user in another role. A new id tells a migration that it is no longer as imported. */
    public UserRecord promoted(User admin, String change) {
        return new UserRecord(admin, change, revoked);
    }

    public UserRecord revoked(Instant at, String change) {
        return new UserRecord(MillisPrecision.truncate(user.revoked(at)), added, Optional.of(change));
    }

    public static UserRecord fromJson(byte[] bytes) {
        JsonObject json = JsonObject.parse(bytes);
        UserRecord record = new UserRecord(
                User.fromJson(
                        json.object("user").orElseThrow(() -> new MalformedException("json", "field user is missing"))),
                json.requiredString("added"),
                json.string("revoked"));
        json.refuseUnknownFields();
        return record;
    }

    public byte[] toJson() {
        return JsonWriter.object(json -> {
            json.object("user", user::writeFields);
            json.field("added", added);
            revoked.ifPresent(change -> json.field("revoked", change));
        });
    }
}
