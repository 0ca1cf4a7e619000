package io.unibus.node.cli.operator;

import io.unibus.node.control.RevocationLookup;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomUpkeep;
import io.unibus.store.Store;
import java.util.List;
import java.util.Optional;

/**
 * A room of a user who is revoked or about to be, as {@code unibus user revoke} lists it.
 *
 * @param upkeep empty when it is not known
 */
record RevokedMembership(MemberRoom room, Optional<RoomUpkeep> upkeep) {
    /** Reads the rooms of a user, ordered by room id. */
    static List<RevokedMembership> allOf(Endpoint user, Store store) {
        RevocationLookup lookup = new RevocationLookup(store);
        return store.roomsOf(user).stream()
                .map(room -> new RevokedMembership(room, lookup.upkeepOf(room.roomId())))
                .toList();
    }

    /** Returns the owners who can remove the user, as far as they are known. */
    List<Endpoint> activeOwners() {
        return upkeep.map(RoomUpkeep::activeOwners).orElse(List.of());
    }

    /** Returns whether the room is a queue whose only active owner is this user. */
    boolean isQueueOnlyOf(Endpoint user) {
        return room.policy().isQueue() && activeOwners().equals(List.of(user));
    }

    boolean isOwnerless() {
        return upkeep.isPresent() && activeOwners().isEmpty();
    }

    /** Returns whether the user was an owner, and it is not known whether the room has another. */
    boolean mayBeOwnerless() {
        return upkeep.isEmpty() && room.role() == MemberRole.OWNER;
    }

    String ownersLeftText() {
        if (upkeep.isEmpty()) {
            return "unknown";
        }
        return isOwnerless() ? "none" : String.valueOf(activeOwners().size());
    }

    void writeFields(JsonWriter json) {
        json.field("room_id", room.roomId().value());
        json.field("subject", room.subject().value());
        json.field("role", room.role().toString());
        upkeep.ifPresent(known -> {
            json.field("owners_left", known.activeOwners().size());
            json.object(RoomUpkeep.FIELD, known::writeFields);
        });
    }
}
