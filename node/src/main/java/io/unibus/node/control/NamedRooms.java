package io.unibus.node.control;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.RoomState;
import io.unibus.store.Store;
import java.util.Set;
import java.util.stream.Stream;

/** Reads single entries of a member's list of rooms, at a cost that does not depend on the length of the list. */
final class NamedRooms {
    private NamedRooms() {}

    /** Returns the entries of those rooms that an endpoint is a member of, ordered by room id. */
    static Stream<MemberRoom> of(Store store, Endpoint endpoint, Set<RoomId> rooms) {
        return entries(find(store, rooms), endpoint);
    }

    static Stream<RoomState> find(Store store, Set<RoomId> rooms) {
        return rooms.stream().sorted().flatMap(id -> store.findRoom(id).stream());
    }

    static Stream<MemberRoom> entries(Stream<RoomState> rooms, Endpoint endpoint) {
        return rooms.flatMap(state -> state.member(endpoint).map(member -> entry(state.room(), member)).stream());
    }

    private static MemberRoom entry(Room room, Member member) {
        return new MemberRoom(
                room.roomId(), room.subject(), room.epoch(), room.policy(), member.role(), member.joinedAt());
    }
}
