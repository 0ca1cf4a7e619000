package io.unibus.node.overview;

import io.unibus.node.control.RevocationLookup;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomUpkeep;
import io.unibus.store.Store;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The numbers of rooms that need work after a member has gone.
 *
 * @param rekeyDue those in which an owner can shut that member out
 */
public record UpkeepCounts(long rekeyDue, long withoutOwner) {
    /** Counts them. Only rooms that somebody has left, and those of revoked users, are read with their members. */
    static UpkeepCounts read(Store store, Stream<Room> rooms) {
        Stream<RoomId> ofRevoked = store.users().stream()
                .filter(user -> !user.isActive())
                .flatMap(user -> store.roomsOf(user.endpoint()).stream())
                .map(MemberRoom::roomId);
        RevocationLookup lookup = new RevocationLookup(store);
        List<RoomUpkeep.Need> needs = Stream.concat(
                        rooms.filter(Room::rekeyRequired).map(Room::roomId), ofRevoked)
                .distinct()
                .flatMap(room -> lookup.upkeepOf(room).stream())
                .map(RoomUpkeep::need)
                .filter(need -> need != RoomUpkeep.Need.NOTHING)
                .toList();
        long withoutOwner = Collections.frequency(needs, RoomUpkeep.Need.OWNER);
        return new UpkeepCounts(needs.size() - withoutOwner, withoutOwner);
    }

    public void writeFields(JsonWriter json) {
        json.field("rekey_due", rekeyDue);
        json.field("without_owner", withoutOwner);
    }
}
