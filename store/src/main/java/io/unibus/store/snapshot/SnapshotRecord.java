package io.unibus.store.snapshot;

import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.User;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.ChainHeadJson;
import io.unibus.store.RightsJson;
import io.unibus.store.ShardJson;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One line of a snapshot: a user, room, member, sealed key, link, deleted room or invitation. Records are ordered by section and
 * then by key. The key is an endpoint for a user; a room id for a room or a deleted room; room id and endpoint for a
 * member; room id, epoch and endpoint for a sealed key; room id and number for a link; its id for an invitation. Texts compare by their ASCII
 * bytes, epochs and numbers numerically.
 */
public sealed interface SnapshotRecord {
    /** Orders the records of a snapshot. Records that compare as equal have the same key, but may differ in content. */
    Comparator<SnapshotRecord> BY_KEY = Comparator.comparing(SnapshotRecord::section)
            .thenComparing(SnapshotRecord::first)
            .thenComparingLong(SnapshotRecord::number)
            .thenComparing(SnapshotRecord::last);

    SnapshotSection section();

    /** Returns the kind and the key of the record, for people. */
    String name();

    /** Returns the first part of the key. */
    String first();

    /** Returns the epoch of a sealed key or the number of a link, and zero for other records. */
    default long number() {
        return 0;
    }

    /** Returns the last part of the key, or an empty text if the key has only one part. */
    default String last() {
        return "";
    }

    void writeFields(JsonWriter json);

    record OfUser(User user) implements SnapshotRecord {
        public OfUser {
            requireMilliseconds(user.createdAt());
            requireMilliseconds(user.updatedAt());
        }

        @Override
        public SnapshotSection section() {
            return SnapshotSection.USERS;
        }

        @Override
        public String name() {
            return "user " + user.endpoint();
        }

        @Override
        public String first() {
            return user.endpoint().nkey();
        }

        @Override
        public void writeFields(JsonWriter json) {
            user.writeFields(json);
        }
    }

    /** @param head of the room's chain, if it has one */
    record OfRoom(Room room, Optional<ChainHead> head, OptionalInt shard, Optional<RightsTable> rights)
            implements SnapshotRecord {
        public OfRoom {
            requireMilliseconds(room.createdAt());
            requireMilliseconds(room.updatedAt());
            if (shard.isPresent()
                    && (room.policy().history().isEmpty() || room.policy().isQueue())) {
                throw new MalformedException("snapshot", "room " + room.roomId() + " cannot have a shard");
            }
        }

        /** Makes the record of a room without a chain. */
        public OfRoom(Room room) {
            this(room, Optional.empty());
        }

        /** Makes the record of a room without a shared history or limited members. */
        public OfRoom(Room room, Optional<ChainHead> head) {
            this(room, head, OptionalInt.empty(), Optional.empty());
        }

        static OfRoom fromJson(JsonObject json) {
            Optional<ChainHead> head = ChainHeadJson.read(json); // before the room, which refuses unread fields
            OptionalInt shard = ShardJson.read(json);
            Optional<RightsTable> rights = RightsJson.read(json);
            return new OfRoom(Room.fromJson(json), head, shard, rights);
        }

        @Override
        public SnapshotSection section() {
            return SnapshotSection.ROOMS;
        }

        @Override
        public String name() {
            return "room " + room.roomId();
        }

        @Override
        public String first() {
            return room.roomId().value();
        }

        @Override
        public void writeFields(JsonWriter json) {
            room.writeFields(json);
            ChainHeadJson.write(json, head);
            ShardJson.write(json, shard);
            RightsJson.write(json, rights);
        }
    }

    record OfMember(RoomId room, Member member) implements SnapshotRecord {
        public OfMember {
            requireMilliseconds(member.joinedAt());
        }

        static OfMember fromJson(JsonObject json) {
            OfMember record = new OfMember(
                    new RoomId(json.requiredString("room_id")),
                    new Member(
                            Endpoint.parse(json.requiredString("endpoint")),
                            MemberRole.parse(json.requiredString("role")),
                            json.requiredInstant("joined_at")));
            json.refuseUnknownFields();
            return record;
        }

        @Override
        public SnapshotSection section() {
            return SnapshotSection.MEMBERS;
        }

        @Override
        public String name() {
            return "member " + member.endpoint() + " of room " + room;
        }

        @Override
        public String first() {
            return room.value();
        }

        @Override
        public String last() {
            return member.endpoint().nkey();
        }

        @Override
        public void writeFields(JsonWriter json) {
            json.field("room_id", room.value());
            member.writeFields(json);
        }
    }

    record OfKey(RoomKey key) implements SnapshotRecord {
        @Override
        public SnapshotSection section() {
            return SnapshotSection.SEALED_KEYS;
        }

        @Override
        public String name() {
            return "sealed key of room " + key.roomId() + ", epoch " + key.epoch() + ", for " + key.endpoint();
        }

        @Override
        public String first() {
            return key.roomId().value();
        }

        @Override
        public long number() {
            return key.epoch().number();
        }

        @Override
        public String last() {
            return key.endpoint().nkey();
        }

        @Override
        public void writeFields(JsonWriter json) {
            key.writeFields(json);
        }
    }

    record OfLink(RoomLink link) implements SnapshotRecord {
        static OfLink fromJson(JsonObject json) {
            OfLink record = new OfLink(RoomLink.parse(EncodedLink.parse(json.requiredString("link"))));
            if (!json.requiredString("room_id").equals(record.first())
                    || json.requiredLong("number") != record.number()) {
                throw new MalformedException(
                        "snapshot", "the link is " + record.name() + ", not the one that is named");
            }
            json.refuseUnknownFields();
            return record;
        }

        @Override
        public SnapshotSection section() {
            return SnapshotSection.LINKS;
        }

        @Override
        public String name() {
            return "link " + link.number() + " of room " + link.content().room();
        }

        @Override
        public String first() {
            return link.content().room().value();
        }

        @Override
        public long number() {
            return link.number();
        }

        @Override
        public void writeFields(JsonWriter json) {
            json.field("room_id", first());
            json.field("number", number());
            json.field("link", link.encoded().base64url());
        }
    }

    /**
     * A deleted room. Its id is never used again.
     *
     * @param at the time of the deletion
     */
    record OfDeletedRoom(RoomId room, Instant at) implements SnapshotRecord {
        public OfDeletedRoom {
            requireMilliseconds(at);
        }

        static OfDeletedRoom fromJson(JsonObject json) {
            OfDeletedRoom record =
                    new OfDeletedRoom(new RoomId(json.requiredString("room_id")), json.requiredInstant("deleted_at"));
            json.refuseUnknownFields();
            return record;
        }

        @Override
        public SnapshotSection section() {
            return SnapshotSection.DELETED_ROOMS;
        }

        @Override
        public String name() {
            return "deleted room " + room;
        }

        @Override
        public String first() {
            return room.value();
        }

        @Override
        public void writeFields(JsonWriter json) {
            json.field("room_id", room.value());
            json.field("deleted_at", at);
        }
    }

    record OfInvitation(RegisteredInvitation invitation) implements SnapshotRecord {
        @Override
        public SnapshotSection section() {
            return SnapshotSection.INVITATIONS;
        }

        @Override
        public String name() {
            return "invitation " + invitation.id();
        }

        @Override
        public String first() {
            return invitation.id().value();
        }

        @Override
        public void writeFields(JsonWriter json) {
            invitation.writeFields(json);
        }
    }

    /** Returns the canonical line of the record in UTF-8, without its line feed. */
    default byte[] line() {
        return JsonWriter.object(json -> json.object(section().singular(), this::writeFields));
    }

    /**
     * Parses a line.
     *
     * @throws MalformedException when the line differs from what {@link #line} writes for its record
     */
    static SnapshotRecord ofLine(SnapshotSection section, byte[] line) {
        JsonObject json = JsonObject.parse(line);
        SnapshotRecord record = section.fromJson(json.object(section.singular())
                .orElseThrow(() -> new MalformedException("snapshot", "the line holds nothing")));
        json.refuseUnknownFields();
        if (!Arrays.equals(record.line(), line)) {
            throw new MalformedException("snapshot", "the line is not in the canonical form of its record");
        }
        return record;
    }

    /**
     * Refuses times that are finer than a millisecond: some stores would truncate them, and the records would differ.
     */
    private static void requireMilliseconds(Instant time) {
        if (!time.equals(time.truncatedTo(ChronoUnit.MILLIS))) {
            throw new MalformedException("snapshot", "the time " + time + " is finer than a millisecond");
        }
    }
}
