package io.unibus.protocol;

import java.time.Instant;

/** An entry in the list of one member's rooms. */
public record MemberRoom(
        RoomId roomId, Subject subject, Epoch epoch, RoomPolicy policy, MemberRole role, Instant joinedAt) {
    /**
     * Creates an entry whose time of joining is unknown, and given as {@link Instant#EPOCH}.
     *
     * @deprecated use the constructor that takes the time
     */
    @Deprecated(since = "0.2.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency of every user
    public MemberRoom(RoomId roomId, Subject subject, Epoch epoch, RoomPolicy policy, MemberRole role) {
        this(roomId, subject, epoch, policy, role, Instant.EPOCH);
    }

    public static MemberRoom fromJson(JsonObject json) {
        MemberRoom room = new MemberRoom(
                new RoomId(json.requiredString("room_id")),
                new Subject(json.requiredString("subject")),
                new Epoch(json.requiredLong("epoch")),
                json.object("policy").map(RoomPolicy::fromJson).orElse(RoomPolicy.DEFAULT),
                MemberRole.parse(json.requiredString("role")),
                json.requiredInstant("joined_at"));
        json.refuseUnknownFields();
        return room;
    }

    public void writeFields(JsonWriter json) {
        json.field("room_id", roomId.value());
        json.field("subject", subject.value());
        json.field("epoch", epoch.number());
        json.object("policy", policy::writeFields);
        json.field("role", role.toString());
        json.field("joined_at", joinedAt);
    }
}
