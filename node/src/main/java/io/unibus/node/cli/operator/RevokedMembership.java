package io.unibus.node.cli.operator;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.User;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.List;

/**
 * A room of a revoked user, as {@code unibus user revoke} lists it.
 *
 * @param ownersLeft the number of its owners that are not revoked
 */
record RevokedMembership(MemberRoom room, long ownersLeft) {
    /** Reads the rooms of a user who was revoked, ordered by room id. */
    static List<RevokedMembership> allOf(Endpoint user, Store store) {
        return store.roomsOf(user).stream()
                .flatMap(room -> store.findRoom(room.roomId()).stream()
                        .map(state -> new RevokedMembership(room, ownersLeft(state, store))))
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
        return ownersLeft == 0;
    }

    void writeFields(JsonWriter json) {
        json.field("room_id", room.roomId().value());
        json.field("subject", room.subject().value());
        json.field("role", room.role().toString());
        json.field("owners_left", ownersLeft);
    }
}
