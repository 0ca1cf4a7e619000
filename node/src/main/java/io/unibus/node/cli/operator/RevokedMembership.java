package io.unibus.node.cli.operator;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.User;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.List;
import java.util.OptionalLong;

/**
 * A room of a revoked user, as {@code unibus user revoke} lists it.
 *
 * @param ownersLeft the number of its owners that are not revoked; empty when it is not known
 */
record RevokedMembership(MemberRoom room, OptionalLong ownersLeft) {
    /** Reads the rooms of a user who was revoked, ordered by room id. */
    static List<RevokedMembership> allOf(Endpoint user, Store store) {
        return store.roomsOf(user).stream()
                .flatMap(room -> store.findRoom(room.roomId()).stream()
                        .map(state -> new RevokedMembership(room, OptionalLong.of(ownersLeft(state, store)))))
                .toList();
    }

    private static long ownersLeft(RoomState room, Store store) {
        return room.members().values().stream()
                .filter(Member::isOwner)
                .filter(owner ->
                        store.findUser(owner.endpoint()).map(User::isActive).orElse(true))
                .count();
    }

    boolean isOwnerless() {
        return ownersLeft.equals(OptionalLong.of(0));
    }

    /** Returns whether the user was an owner, and it is not known whether the room has another. */
    boolean mayBeOwnerless() {
        return ownersLeft.isEmpty() && room.role() == MemberRole.OWNER;
    }

    String ownersLeftText() {
        if (ownersLeft.isEmpty()) {
            return "unknown";
        }
        return isOwnerless() ? "none" : String.valueOf(ownersLeft.getAsLong());
    }

    void writeFields(JsonWriter json) {
        json.field("room_id", room.roomId().value());
        json.field("subject", room.subject().value());
        json.field("role", room.role().toString());
        ownersLeft.ifPresent(count -> json.field("owners_left", count));
    }
}
