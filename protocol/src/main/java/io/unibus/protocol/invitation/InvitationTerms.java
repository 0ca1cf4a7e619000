package io.unibus.protocol.invitation;

import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.UserRole;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The terms of an invitation, which never change; the body of {@code POST /invitations}.
 *
 * @param room the room to which the inviter will admit joiners
 * @param handle the handle under which a joiner is added to the allowlist, followed by {@code -2}, {@code -3} and so on
 *     once it is taken; empty to add nobody
 * @param role the role of a new user; {@code admin} also promotes a user who exists
 * @param uses the number of endpoints that may redeem it
 * @param expiresAt the moment from which no further endpoint may; kept in milliseconds
 * @param isForGuests whether it admits only new users, whom the nodes revoke at its expiry
 */
public record InvitationTerms(
        InvitationId id,
        Optional<RoomId> room,
        Optional<Handle> handle,
        UserRole role,
        int uses,
        Instant expiresAt,
        boolean isForGuests) {
    /** The largest number of uses. */
    public static final int MOST_USES = 100;

    /** The longest time from the registration of an invitation to its expiry. */
    public static final Duration LONGEST_LIFE = Duration.ofDays(366);

    /** @throws MalformedException when the uses are out of range, or the invitation would grant nothing */
    public InvitationTerms {
        requireUses(uses);
        if (room.isEmpty() && handle.isEmpty() && role != UserRole.ADMIN) {
            throw new MalformedException("invitation", "it grants nothing: give it a room, a handle or the role admin");
        }
        if (isForGuests && (handle.isEmpty() || role == UserRole.ADMIN)) {
            throw new MalformedException("invitation", "a guest with an end date is a new user, and no admin");
        }
        expiresAt = expiresAt.truncatedTo(ChronoUnit.MILLIS);
    }

    /** Creates the terms of an invitation whose users stay. */
    public InvitationTerms(
            InvitationId id,
            Optional<RoomId> room,
            Optional<Handle> handle,
            UserRole role,
            int uses,
            Instant expiresAt) {
        this(id, room, handle, role, uses, expiresAt, false);
    }

    private static int requireUses(long uses) {
        if (uses < 1 || uses > MOST_USES) {
            throw new MalformedException("invitation", "an invitation has 1 to " + MOST_USES + " uses, not " + uses);
        }
        return (int) uses;
    }

    public static InvitationTerms fromJson(JsonObject json) {
        InvitationTerms terms = readFields(json);
        json.refuseUnknownFields();
        return terms;
    }

    static InvitationTerms readFields(JsonObject json) {
        return new InvitationTerms(
                new InvitationId(json.requiredString("id")),
                json.string("room_id").map(RoomId::new),
                json.string("handle").map(Handle::new),
                json.string("role").map(UserRole::parse).orElse(UserRole.MEMBER),
                requireUses(json.number("uses").orElse(1L)),
                json.requiredInstant("expires_at"),
                json.bool("for_guests").orElse(false));
    }

    public void writeFields(JsonWriter json) {
        json.field("id", id.value());
        room.ifPresent(it -> json.field("room_id", it.value()));
        handle.ifPresent(it -> json.field("handle", it.value()));
        json.field("role", role.toString());
        json.field("uses", uses);
        json.field("expires_at", expiresAt);
        if (isForGuests) {
            json.field("for_guests", true);
        }
    }
}
