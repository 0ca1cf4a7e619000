package io.unibus.protocol;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The work that a room needs after a member has gone, by the word of a node.
 *
 * @param activeOwners the owners that are not revoked
 */
public record RoomUpkeep(Need need, List<Endpoint> activeOwners) {
    public static final String FIELD = "upkeep";

    /** The most urgent thing that a room needs. */
    public enum Need {
        NOTHING,

        /** A member who has left or is revoked still has the key. */
        REKEY,

        /** A revoked owner gets each new key until another owner removes it. */
        REMOVAL,

        /** All owners are revoked. */
        OWNER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Judges a room by its members, of whom the revoked ones are marked. */
    public static RoomUpkeep of(Room room, List<Member> members) {
        List<Endpoint> owners = members.stream()
                .filter(member -> member.isOwner() && !member.revoked())
                .map(Member::endpoint)
                .sorted()
                .toList();
        return new RoomUpkeep(
                owners.isEmpty()
                        ? Need.OWNER
                        : needOfKey(
                                room, members.stream().filter(Member::revoked).toList()),
                owners);
    }

    private static Need needOfKey(Room room, List<Member> revoked) {
        if (!room.policy().encrypted() || (revoked.isEmpty() && !room.rekeyRequired())) {
            return Need.NOTHING;
        }
        return revoked.stream().anyMatch(Member::isOwner) ? Need.REMOVAL : Need.REKEY;
    }

    /** Reads the upkeep of listed rooms. Leaves out those for which the node names none, or a need of a later version. */
    public static Map<RoomId, RoomUpkeep> byRoom(List<JsonObject> rooms) {
        Map<RoomId, RoomUpkeep> known = new HashMap<>();
        for (JsonObject room : rooms) {
            room.object(FIELD)
                    .flatMap(RoomUpkeep::fromJson)
                    .ifPresent(upkeep -> known.put(new RoomId(room.requiredString("room_id")), upkeep));
        }
        return known;
    }

    private static Optional<RoomUpkeep> fromJson(JsonObject json) {
        List<Endpoint> owners =
                json.strings("active_owners").stream().map(Endpoint::parse).toList();
        return Stream.of(Need.values())
                .filter(need -> need.toString().equals(json.requiredString("needs")))
                .findAny()
                .map(need -> new RoomUpkeep(need, owners));
    }

    public void writeFields(JsonWriter json) {
        json.field("needs", need.toString());
        json.strings("active_owners", activeOwners.stream().map(Endpoint::nkey).toList());
    }
}
