package io.unibus.store.records;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.invitation.InvitationId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Generates the ids of changes and the names of key sets that an import writes. They look like random ones, but are the
 * same in every import from the same origin; so a repeated import recognizes and completes what an interrupted one
 * wrote. Every later change by a node has a random id, so a record also tells whether it is still as imported.
 *
 * @param origin the secret name of a migration, or {@link #ANY}
 */
public record ProvenanceIds(String origin) {
    /** The origin of imports that belong to no migration. What they wrote is never replaced. */
    public static final ProvenanceIds ANY = new ProvenanceIds("");

    private static final int BYTES = 12;

    /** Returns the id of the change that imports a user with this handle. */
    public String user(User user) {
        return id("user", user.endpoint().nkey() + " " + user.handle());
    }

    /** Returns the id of the change that imports a room in this version. */
    public String room(RoomId room, long version) {
        return id("room", room + " " + version);
    }

    /** Returns the id of the change that imports an invitation. */
    public String invitation(InvitationId invitation) {
        return id("invitation", invitation.value());
    }

    /** Returns the name of the key set of an epoch. */
    public String keySet(RoomId room, Epoch epoch) {
        return id("rekey", room + " " + epoch);
    }

    /** Returns whether an import from this origin wrote the record and nobody has changed it since. */
    public boolean made(UserRecord record) {
        String id = user(record.user());
        return record.added().equals(id) && record.revoked().map(id::equals).orElse(true);
    }

    /**
     * Returns whether an import from this origin wrote the record and nobody has changed the room, its members or its
     * keys since.
     */
    public boolean made(RoomRecord record) {
        return record.lastChange().equals(room(record.roomId(), record.version()));
    }

    /** Returns whether an import from this origin wrote the record and nobody has changed it since. */
    public boolean made(InvitationRecord record) {
        return record.imported()
                .equals(Optional.of(invitation(record.invitation().id())));
    }

    private String id(String what, String which) {
        byte[] digest = Sha256Digest.of(
                ("unibus import 1 " + origin + " " + what + " " + which).getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest, BYTES));
    }
}
