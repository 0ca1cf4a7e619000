package io.unibus.store.records;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.SealedKey;
import io.unibus.store.RoomState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Parses the values of {@link BucketLayout#FIRST} that differ from today's. The keys, the users and the sealed keys are the
 * same in both layouts. All methods throw {@link MalformedException} for a value of no known form.
 */
public final class LayoutOneRecords {
    private LayoutOneRecords() {}

    /**
     * The record of a room with its last change. The other members are in {@link Bucket#MEMBERS}, where the last change may
     * or may not have arrived; the same holds for its sealed keys.
     *
     * @param keySet the one key set of the current epoch; empty in a room without encryption
     * @param keys the sealed keys of those who joined
     */
    public record RoomDelta(
            Room room,
            long version,
            List<String> recent,
            Optional<String> keySet,
            List<Member> joined,
            Map<Endpoint, SealedKey> keys,
            List<Endpoint> left) {
        /** Returns the record in the current layout, given the room's members in {@link Bucket#MEMBERS}. */
        public RoomRecord appliedTo(List<Member> settled) {
            Map<Endpoint, Member> members = new TreeMap<>();
            settled.forEach(member -> members.put(member.endpoint(), member));
            left.forEach(members::remove);
            joined.forEach(member -> members.put(member.endpoint(), member));
            return new RoomRecord(
                    RoomState.of(room, 0, members.values(), Optional.empty()),
                    version,
                    recent,
                    keySet.map(KeySets::of));
        }
    }

    /** Parses the value under a room's key. Returns empty if it is not the record of a room in layout 1. */
    public static Optional<RoomDelta> room(byte[] value) {
        JsonObject json = JsonObject.parse(value);
        if (json.number("members_seq").isEmpty()) {
            return Optional.empty();
        }
        Map<Endpoint, Member> joined = new TreeMap<>();
        Map<Endpoint, SealedKey> keys = new TreeMap<>();
        for (JsonObject item : json.objects("joined")) {
            Endpoint endpoint = new Endpoint(item.requiredString("endpoint"));
            joined.put(endpoint, member(endpoint, item));
            item.string("sealed_key").ifPresent(key -> keys.put(endpoint, SealedKey.parse(key)));
            item.refuseUnknownFields();
        }
        RoomDelta room = new RoomDelta(
                Room.fromJson(
                        json.object("room").orElseThrow(() -> new MalformedException("json", "field room is missing"))),
                json.requiredLong("version"),
                json.strings("recent"),
                json.string("rekey"),
                List.copyOf(joined.values()),
                keys,
                json.strings("left").stream().map(Endpoint::new).toList());
        json.refuseUnknownFields();
        return Optional.of(room);
    }

    /** Returns whether the value under a room's key says that its creation was called off, so that there is no room. */
    public static boolean isCalledOff(byte[] value) {
        return JsonObject.parse(value).string("void").isPresent();
    }

    /** Parses an entry of {@link Bucket#MEMBERS}. Returns empty if it says that the member has left. */
    public static Optional<Member> member(Endpoint endpoint, byte[] value) {
        JsonObject json = JsonObject.parse(value);
        return json.number("left").isPresent() ? Optional.empty() : Optional.of(member(endpoint, json));
    }

    private static Member member(Endpoint endpoint, JsonObject json) {
        return new Member(endpoint, MemberRole.parse(json.requiredString("role")), json.requiredInstant("joined_at"));
    }

    /** Parses the entry of an epoch that has ended. Returns empty if it does not have layout 1. */
    public static Optional<PastEpoch> pastEpoch(byte[] value) {
        return JsonObject.parse(value).string("rekey").map(set -> new PastEpoch(KeySets.of(set), 0));
    }

    /**
     * Returns the room for which a subject is reserved, which may never have been created. Returns empty if the reservation
     * does not have layout 1.
     */
    public static Optional<RoomId> reservation(byte[] value) {
        JsonObject json = JsonObject.parse(value);
        return json.string("attempt").map(attempt -> new RoomId(json.requiredString("room_id")));
    }
}
