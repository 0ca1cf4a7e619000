package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.chain.RightsTable;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.store.LinkPage;
import io.unibus.store.MillisPrecision;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.snapshot.SnapshotRecord;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the tables {@code rooms}, {@code members}, {@code sealed_keys}, {@code links} and {@code
 * deleted_rooms}.
 */
final class RoomRows {
    private static final String ROOM_COLUMNS =
            "SELECT room_id, subject, epoch, encrypted, owner, rekey_required, created_at, updated_at,"
                    + " head_number, head_hash, history_seconds, history_bytes, queue, shard, revision, "
                    + RecordTable.ROOMS.verdict();
    private static final String MEMBERS =
            "SELECT endpoint, role, joined_at, room_id, " + RecordTable.MEMBERS.verdict() + " FROM members";
    private static final String KEYS =
            "SELECT room_id, epoch, endpoint, sealed_key, " + RecordTable.SEALED_KEYS.verdict() + " FROM sealed_keys";
    private static final String LINKS = "SELECT link, " + RecordTable.LINKS.verdict() + " FROM links";

    /** The last link of a room if it can have a table of rights. The 21st byte of a link is the version in its label. */
    private static final String LINK_WITH_RIGHTS =
            "(SELECT link FROM links WHERE links.room_id = rooms.room_id AND number = head_number AND substr(link, 21, 1) <> CAST('1' AS BLOB)) AS last_link";

    private static final String WHOLE_ROOMS = ROOM_COLUMNS + ", " + LINK_WITH_RIGHTS + " FROM rooms";

    static final String ALL_ROOMS = WHOLE_ROOMS + " ORDER BY room_id";
    static final String ALL_MEMBERS = MEMBERS + " ORDER BY room_id, endpoint";
    static final String ALL_KEYS = KEYS + " ORDER BY room_id, epoch, endpoint";

    static final String ALL_LINKS = LINKS + " ORDER BY room_id, number";
    static final String ALL_DELETED = "SELECT room_id, deleted_at, " + RecordTable.DELETED_ROOMS.verdict()
            + " FROM deleted_rooms ORDER BY room_id";

    private static final String OF_MEMBER =
            "SELECT room_id, subject, epoch, encrypted, role, history_seconds, history_bytes, queue, joined_at, "
                    + RecordTable.MEMBERS.verdictWith(RecordTable.ROOMS) + " FROM members JOIN rooms USING (room_id)"
                    + " WHERE endpoint = ? AND room_id > ? ORDER BY room_id LIMIT ?";

    private static final String INSERT_ROOM = "INSERT "
            + RecordTable.ROOMS.into(
                    "?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, NULLIF(?9, 0), NULLIF(?10, 0), ?11, NULLIF(?12, -1), 1, NULL, NULL");
    private static final String INSERT_MEMBER = "INSERT " + RecordTable.MEMBERS.into("?1, ?2, ?3, ?4");
    private static final String INSERT_KEY = "INSERT " + RecordTable.SEALED_KEYS.into("?1, ?2, ?3, ?4");
    private static final String INSERT_LINK = "INSERT " + RecordTable.LINKS.into("?1, ?2, ?3");
    private static final String INSERT_DELETED = "INSERT " + RecordTable.DELETED_ROOMS.into("?1, ?2");
    private static final String SEAL_ROOM = RecordTable.ROOMS.sealWhere("room_id = ?");

    private static final long FIRST_REVISION = 1;

    private RoomRows() {}

    /** Returns a room with its members. Call this in a transaction, so that both have the same revision. */
    static Optional<RoomState> find(SqliteSession session, RoomId id) throws SQLException {
        Optional<Revised> room = session.first(
                WHOLE_ROOMS + " WHERE room_id = ?",
                row -> new Revised(room(row), head(row), shard(row), rights(row), row.getLong(15)),
                id.value());
        if (room.isEmpty()) {
            return Optional.empty();
        }
        List<Member> members = session.list(MEMBERS + " WHERE room_id = ?", RoomRows::member, id.value());
        return Optional.of(RoomState.of(
                        room.get().room(),
                        room.get().revision(),
                        members,
                        room.get().head())
                .withShard(room.get().shard())
                .withRights(room.get().rights()));
    }

    static Outcome<RoomState> create(SqliteSession session, NewRoom created) throws SQLException {
        Room room = created.room();
        if (session.exists(
                        "SELECT 1 FROM rooms WHERE room_id = ?", room.roomId().value())
                || isDeleted(session, room.roomId())) {
            return Outcome.refused(new Rejection.RoomExists(room.roomId()));
        }
        if (session.exists(
                "SELECT 1 FROM rooms WHERE subject = ?", room.subject().value())) {
            return Outcome.refused(new Rejection.SubjectTaken(room.subject()));
        }
        RecordTable.ROOMS.requireNotHidden(session, "room_id", room.roomId().value());
        RecordTable.ROOMS.requireNotHidden(session, "subject", room.subject().value());
        RecordTable.DELETED_ROOMS.requireNotHidden(
                session, "room_id", room.roomId().value());
        insertRoom(session, room, created.shard());
        insertMember(session, room.roomId(), created.owner());
        insertKeys(session, room, created.keys());
        addLink(session, created.link());
        return Outcome.done(RoomState.of(
                        MillisPrecision.truncate(room),
                        FIRST_REVISION,
                        List.of(MillisPrecision.truncate(created.owner())),
                        created.link().map(RoomLink::place))
                .withShard(created.shard())
                .withRights(created.rights()));
    }

    static void insertRoom(SqliteSession session, Room room, OptionalInt shard) throws SQLException {
        Optional<HistoryPolicy> history = room.policy().history();
        session.update(
                INSERT_ROOM,
                room.roomId().value(),
                room.subject().value(),
                room.epoch().number(),
                flag(room.policy().encrypted()),
                room.owner().nkey(),
                flag(room.rekeyRequired()),
                room.createdAt().toEpochMilli(),
                room.updatedAt().toEpochMilli(),
                history.map(kept -> kept.maxAge().toSeconds()).orElse(0L),
                history.map(HistoryPolicy::maxBytes).orElse(0L),
                flag(room.policy().isQueue()),
                shard.orElse(-1));
    }

    /**
     * Commits a change. Returns empty, and writes nothing, if the room is no longer at the revision on which the change
     * is based.
     */
    static Optional<RoomState> commit(SqliteSession session, RoomChange change) throws SQLException {
        Room room = change.room();
        if (!isAtRevision(session, change.before())) {
            return Optional.empty();
        }
        if (change.isResize()) {
            HistoryPolicy limits = room.policy().history().orElseThrow();
            SqliteSchema.allow(session, change.link().orElseThrow());
            session.update(
                    "UPDATE rooms SET history_seconds = ?, history_bytes = ? WHERE room_id = ?",
                    limits.maxAge().toSeconds(),
                    limits.maxBytes(),
                    room.roomId().value());
        }
        session.update(
                "UPDATE rooms SET revision = revision + 1, epoch = ?, owner = ?, rekey_required = ?, updated_at = ?,"
                        + " checksum = NULL WHERE room_id = ?",
                room.epoch().number(),
                room.owner().nkey(),
                flag(room.rekeyRequired()),
                room.updatedAt().toEpochMilli(),
                room.roomId().value());
        session.update(SEAL_ROOM, room.roomId().value());
        for (Endpoint endpoint : change.leaving()) {
            session.update(
                    "DELETE FROM members WHERE room_id = ? AND endpoint = ?",
                    room.roomId().value(),
                    endpoint.nkey());
        }
        for (Member member : change.joining()) {
            insertMember(session, room.roomId(), member);
        }
        if (change.promoted().isPresent()) {
            promote(session, room.roomId(), change.promoted().get().endpoint());
        }
        insertKeys(session, room, change.keys());
        addLink(session, change.link());
        return Optional.of(
                MillisPrecision.truncate(change).after(change.before().revision() + 1));
    }

    private static void promote(SqliteSession session, RoomId room, Endpoint member) throws SQLException {
        String row = "room_id = ? AND endpoint = ?";
        if (RecordTable.MEMBERS.hasWhole(session, row, room.value(), member.nkey())) {
            session.update(
                    "UPDATE members SET role = 'owner', checksum = NULL WHERE " + row, room.value(), member.nkey());
            session.update(RecordTable.MEMBERS.sealWhere(row), room.value(), member.nkey());
        }
    }

    private static boolean isAtRevision(SqliteSession session, RoomState room) throws SQLException {
        return RecordTable.ROOMS.hasWhole(
                session, "room_id = ? AND revision = ?", room.room().roomId().value(), room.revision());
    }

    /** Deletes a room. Returns false, and writes nothing, if the room is no longer at the given revision. */
    static boolean delete(SqliteSession session, RoomState room, Instant at) throws SQLException {
        String id = room.room().roomId().value();
        if (!isAtRevision(session, room)) {
            return false;
        }
        for (String table : List.of("links", "sealed_keys", "members", "rooms")) {
            session.update("DELETE FROM " + table + " WHERE room_id = ?", id);
        }
        insertDeleted(
                session, new SnapshotRecord.OfDeletedRoom(room.room().roomId(), at.truncatedTo(ChronoUnit.MILLIS)));
        return true;
    }

    static void insertDeleted(SqliteSession session, SnapshotRecord.OfDeletedRoom deleted) throws SQLException {
        session.update(INSERT_DELETED, deleted.room().value(), deleted.at().toEpochMilli());
    }

    static boolean isDeleted(SqliteSession session, RoomId room) throws SQLException {
        return RecordTable.DELETED_ROOMS.hasWhole(session, "room_id = ?", room.value());
    }

    static Optional<RoomKey> findKey(SqliteSession session, RoomId room, Epoch epoch, Endpoint endpoint)
            throws SQLException {
        return session.first(
                KEYS + " WHERE room_id = ? AND epoch = ? AND endpoint = ?",
                RoomRows::key,
                room.value(),
                epoch.number(),
                endpoint.nkey());
    }

    static List<Room> page(SqliteSession session, PageRequest<RoomId> page) throws SQLException {
        return session.list(
                ROOM_COLUMNS + " FROM rooms WHERE room_id > ? ORDER BY room_id LIMIT ?",
                RoomRows::room,
                page.after().map(RoomId::value).orElse(""),
                page.limit());
    }

    static List<MemberRoom> ofMember(SqliteSession session, Endpoint endpoint, PageRequest<RoomId> page)
            throws SQLException {
        return session.list(
                OF_MEMBER,
                RoomRows::memberRoom,
                endpoint.nkey(),
                page.after().map(RoomId::value).orElse(""),
                page.limit());
    }

    static boolean hasShared(SqliteSession session) throws SQLException {
        return session.exists("SELECT 1 FROM rooms WHERE history_seconds IS NOT NULL AND shard >= 0 LIMIT 1");
    }

    static List<Room> withStreams(SqliteSession session) throws SQLException {
        return session.list(
                ROOM_COLUMNS + " FROM rooms WHERE history_seconds IS NOT NULL AND shard IS NULL ORDER BY room_id",
                RoomRows::room);
    }

    static void insertMember(SqliteSession session, RoomId room, Member member) throws SQLException {
        session.update(
                INSERT_MEMBER,
                room.value(),
                member.endpoint().nkey(),
                member.role().toString(),
                member.joinedAt().toEpochMilli());
    }

    private static void insertKeys(SqliteSession session, Room room, Map<Endpoint, SealedKey> keys)
            throws SQLException {
        for (Map.Entry<Endpoint, SealedKey> key : keys.entrySet()) {
            insertKey(session, new RoomKey(room.roomId(), room.epoch(), key.getKey(), key.getValue()));
        }
    }

    static void insertKey(SqliteSession session, RoomKey key) throws SQLException {
        session.update(
                INSERT_KEY,
                key.roomId().value(),
                key.epoch().number(),
                key.endpoint().nkey(),
                key.sealedKey().bytes());
    }

    private static Room room(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new Room(
                new RoomId(row.getString(1)),
                new Subject(row.getString(2)),
                new Epoch(row.getLong(3)),
                policy(row, 11),
                new Endpoint(row.getString(5)),
                row.getBoolean(6),
                Instant.ofEpochMilli(row.getLong(7)),
                Instant.ofEpochMilli(row.getLong(8)));
    }

    /**
     * @param column the column with the age limit of the history, which is followed by its size limit and the queue flag
     */
    private static RoomPolicy policy(ResultSet row, int column) throws SQLException {
        long seconds = row.getLong(column);
        Optional<HistoryPolicy> history = row.wasNull()
                ? Optional.empty()
                : Optional.of(new HistoryPolicy(Duration.ofSeconds(seconds), row.getLong(column + 1)));
        return new RoomPolicy(row.getBoolean(4), history, row.getBoolean(column + 2));
    }

    private static Member member(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new Member(
                new Endpoint(row.getString(1)),
                MemberRole.parse(row.getString(2)),
                Instant.ofEpochMilli(row.getLong(3)));
    }

    static SnapshotRecord.OfRoom roomWithHead(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfRoom(room(row), head(row), shard(row), rights(row));
    }

    private static Optional<RightsTable> rights(ResultSet row) throws SQLException {
        byte @Nullable [] link = row.getBytes("last_link");
        if (link != null && !Arrays.equals(Sha256Digest.of(link), row.getBytes("head_hash"))) {
            throw SqliteErrors.damage("the last link of room " + row.getString("room_id") + " is not its head");
        }
        return Optional.ofNullable(link)
                .flatMap(bytes -> RoomLink.parse(bytes).content().rights());
    }

    static Map<RoomId, MemberRights> rightsOf(SqliteSession session, Endpoint member) throws SQLException {
        return session
                .list(
                        "SELECT room_id, head_hash, " + LINK_WITH_RIGHTS
                                + " FROM members JOIN rooms USING (room_id) WHERE endpoint = ? AND last_link IS NOT NULL",
                        row -> Map.entry(new RoomId(row.getString(1)), rights(row)),
                        member.nkey())
                .stream()
                .filter(room -> room.getValue().isPresent())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, room -> room.getValue().orElseThrow().of(member)));
    }

    private static OptionalInt shard(ResultSet row) throws SQLException {
        int shard = row.getInt(14);
        return row.wasNull() ? OptionalInt.empty() : OptionalInt.of(shard);
    }

    static SnapshotRecord.OfDeletedRoom deletedRoom(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new SnapshotRecord.OfDeletedRoom(new RoomId(row.getString(1)), Instant.ofEpochMilli(row.getLong(2)));
    }

    static SnapshotRecord.OfLink link(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfLink(RoomLink.parse(linkBytes(row)));
    }

    private static byte[] linkBytes(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return row.getBytes(1);
    }

    static SnapshotRecord.OfMember memberOfRoom(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfMember(new RoomId(row.getString(4)), member(row));
    }

    static RoomKey key(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new RoomKey(
                new RoomId(row.getString(1)),
                new Epoch(row.getLong(2)),
                new Endpoint(row.getString(3)),
                SealedKey.of(row.getBytes(4)));
    }

    private static MemberRoom memberRoom(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new MemberRoom(
                new RoomId(row.getString(1)),
                new Subject(row.getString(2)),
                new Epoch(row.getLong(3)),
                policy(row, 6),
                MemberRole.parse(row.getString(5)),
                Instant.ofEpochMilli(row.getLong(9)));
    }

    /** Inserts a link and makes it the head of its room's chain. */
    private static void addLink(SqliteSession session, Optional<RoomLink> link) throws SQLException {
        if (link.isPresent()) {
            insertLink(session, link.get());
            setHead(session, link.get().content().room(), link.get().place());
        }
    }

    static void insertLink(SqliteSession session, RoomLink link) throws SQLException {
        SqliteSchema.allow(session, link);
        session.update(INSERT_LINK, link.content().room().value(), link.number(), link.bytes());
    }

    static void setHead(SqliteSession session, RoomId room, ChainHead head) throws SQLException {
        session.update(
                "UPDATE rooms SET head_number = ?, head_hash = ?, checksum = NULL WHERE room_id = ?",
                head.number(),
                head.hash().bytes(),
                room.value());
        session.update(SEAL_ROOM, room.value());
    }

    /** Returns a page of links. Call this in a transaction, so that head and links are consistent. */
    static List<RoomLink> links(SqliteSession session, RoomId room, long from, int limit) throws SQLException {
        Optional<ChainHead> head = session.first(
                        WHOLE_ROOMS + " WHERE room_id = ?", RoomRows::roomWithHead, room.value())
                .flatMap(SnapshotRecord.OfRoom::head);
        return head.isPresent() ? links(session, new LinkPage(room, head.get(), from, limit), room) : List.of();
    }

    private static List<RoomLink> links(SqliteSession session, LinkPage page, RoomId room) throws SQLException {
        // Reads row by row, because the page may reach its limit of bytes long before its limit of links.
        SqliteSession.Cursor<byte[]> rows = session.cursor(
                LINKS + " WHERE room_id = ? AND number >= ? ORDER BY number",
                RoomRows::linkBytes,
                room.value(),
                page.next());
        try {
            while (!page.isComplete()) {
                page.add(rows.next().orElseThrow(page::missing));
            }
        } finally {
            rows.close();
        }
        return page.links();
    }

    private static Optional<ChainHead> head(ResultSet row) throws SQLException {
        byte @Nullable [] hash = row.getBytes(10);
        return hash == null ? Optional.empty() : Optional.of(new ChainHead(row.getLong(9), ChainDigest.of(hash)));
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private record Revised(
            Room room, Optional<ChainHead> head, OptionalInt shard, Optional<RightsTable> rights, long revision) {}
}
