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
import io.unibus.protocol.chain.RoomLink;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the tables {@code rooms}, {@code members}, {@code sealed_keys}, {@code links} and {@code
 * deleted_rooms}.
 */
final class RoomRows {
    private static final String ROOM_COLUMNS =
            "SELECT room_id, subject, epoch, encrypted, owner, rekey_required, created_at, updated_at,"
                    + " head_number, head_hash, history_seconds, history_bytes, queue, shard";

    static final String ALL_ROOMS = ROOM_COLUMNS + " FROM rooms ORDER BY room_id";
    static final String ALL_MEMBERS =
            "SELECT endpoint, role, joined_at, room_id FROM members ORDER BY room_id, endpoint";
    static final String ALL_KEYS =
            "SELECT room_id, epoch, endpoint, sealed_key FROM sealed_keys ORDER BY room_id, epoch, endpoint";

    static final String ALL_LINKS = "SELECT link FROM links ORDER BY room_id, number";
    static final String ALL_DELETED = "SELECT room_id, deleted_at FROM deleted_rooms ORDER BY room_id";

    private static final long FIRST_REVISION = 1;

    private RoomRows() {}

    /** Returns a room with its members. Call this in a transaction, so that both have the same revision. */
    static Optional<RoomState> find(SqliteSession session, RoomId id) throws SQLException {
        Optional<Revised> room = session.first(
                ROOM_COLUMNS + ", revision FROM rooms WHERE room_id = ?",
                row -> new Revised(room(row), head(row, 9), shard(row), row.getLong(15)),
                id.value());
        if (room.isEmpty()) {
            return Optional.empty();
        }
        List<Member> members = session.list(
                "SELECT endpoint, role, joined_at FROM members WHERE room_id = ?", RoomRows::member, id.value());
        return Optional.of(RoomState.of(
                        room.get().room(),
                        room.get().revision(),
                        members,
                        room.get().head())
                .withShard(room.get().shard()));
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
        insertRoom(session, room, created.shard());
        insertMember(session, room.roomId(), created.owner());
        insertKeys(session, room, created.keys());
        addLink(session, created.link());
        return Outcome.done(RoomState.of(
                        MillisPrecision.truncate(room),
                        FIRST_REVISION,
                        List.of(MillisPrecision.truncate(created.owner())),
                        created.link().map(RoomLink::place))
                .withShard(created.shard()));
    }

    static void insertRoom(SqliteSession session, Room room, OptionalInt shard) throws SQLException {
        Optional<HistoryPolicy> history = room.policy().history();
        session.update(
                "INSERT INTO rooms (room_id, subject, epoch, encrypted, owner, rekey_required, created_at, updated_at,"
                        + " history_seconds, history_bytes, queue, shard, revision)"
                        + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, NULLIF(?, 0), NULLIF(?, 0), ?, NULLIF(?, -1), 1)",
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
        int updated = session.update(
                "UPDATE rooms SET revision = revision + 1, epoch = ?, owner = ?, rekey_required = ?, updated_at = ?"
                        + " WHERE room_id = ? AND revision = ?",
                room.epoch().number(),
                room.owner().nkey(),
                flag(room.rekeyRequired()),
                room.updatedAt().toEpochMilli(),
                room.roomId().value(),
                change.before().revision());
        if (updated == 0) {
            return Optional.empty();
        }
        for (Endpoint endpoint : change.leaving()) {
            session.update(
                    "DELETE FROM members WHERE room_id = ? AND endpoint = ?",
                    room.roomId().value(),
                    endpoint.nkey());
        }
        for (Member member : change.joining()) {
            insertMember(session, room.roomId(), member);
        }
        insertKeys(session, room, change.keys());
        addLink(session, change.link());
        return Optional.of(
                MillisPrecision.truncate(change).after(change.before().revision() + 1));
    }

    /** Deletes a room. Returns false, and writes nothing, if the room is no longer at the given revision. */
    static boolean delete(SqliteSession session, RoomState room, Instant at) throws SQLException {
        String id = room.room().roomId().value();
        if (!session.exists("SELECT 1 FROM rooms WHERE room_id = ? AND revision = ?", id, room.revision())) {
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
        session.update(
                "INSERT INTO deleted_rooms (room_id, deleted_at) VALUES (?, ?)",
                deleted.room().value(),
                deleted.at().toEpochMilli());
    }

    static boolean isDeleted(SqliteSession session, RoomId room) throws SQLException {
        return session.exists("SELECT 1 FROM deleted_rooms WHERE room_id = ?", room.value());
    }

    static Optional<RoomKey> findKey(SqliteSession session, RoomId room, Epoch epoch, Endpoint endpoint)
            throws SQLException {
        return session.first(
                "SELECT sealed_key FROM sealed_keys WHERE room_id = ? AND epoch = ? AND endpoint = ?",
                row -> new RoomKey(room, epoch, endpoint, SealedKey.of(row.getBytes(1))),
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
                "SELECT room_id, subject, epoch, encrypted, role, history_seconds, history_bytes, queue, joined_at"
                        + " FROM members JOIN rooms USING (room_id)"
                        + " WHERE endpoint = ? AND room_id > ? ORDER BY room_id LIMIT ?",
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
                "INSERT INTO members (room_id, endpoint, role, joined_at) VALUES (?, ?, ?, ?)",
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
                "INSERT INTO sealed_keys (room_id, epoch, endpoint, sealed_key) VALUES (?, ?, ?, ?)",
                key.roomId().value(),
                key.epoch().number(),
                key.endpoint().nkey(),
                key.sealedKey().bytes());
    }

    private static Room room(ResultSet row) throws SQLException {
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
        return new Member(
                new Endpoint(row.getString(1)),
                MemberRole.parse(row.getString(2)),
                Instant.ofEpochMilli(row.getLong(3)));
    }

    static SnapshotRecord.OfRoom roomWithHead(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfRoom(room(row), head(row, 9), shard(row));
    }

    private static OptionalInt shard(ResultSet row) throws SQLException {
        int shard = row.getInt(14);
        return row.wasNull() ? OptionalInt.empty() : OptionalInt.of(shard);
    }

    static SnapshotRecord.OfDeletedRoom deletedRoom(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfDeletedRoom(new RoomId(row.getString(1)), Instant.ofEpochMilli(row.getLong(2)));
    }

    static SnapshotRecord.OfLink link(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfLink(RoomLink.parse(row.getBytes(1)));
    }

    static SnapshotRecord.OfMember memberOfRoom(ResultSet row) throws SQLException {
        return new SnapshotRecord.OfMember(new RoomId(row.getString(4)), member(row));
    }

    static RoomKey key(ResultSet row) throws SQLException {
        return new RoomKey(
                new RoomId(row.getString(1)),
                new Epoch(row.getLong(2)),
                new Endpoint(row.getString(3)),
                SealedKey.of(row.getBytes(4)));
    }

    private static MemberRoom memberRoom(ResultSet row) throws SQLException {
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
        session.update(
                "INSERT INTO links (room_id, number, link) VALUES (?, ?, ?)",
                link.content().room().value(),
                link.number(),
                link.bytes());
    }

    static void setHead(SqliteSession session, RoomId room, ChainHead head) throws SQLException {
        session.update(
                "UPDATE rooms SET head_number = ?, head_hash = ? WHERE room_id = ?",
                head.number(),
                head.hash().bytes(),
                room.value());
    }

    /** Returns a page of links. Call this in a transaction, so that head and links are consistent. */
    static List<RoomLink> links(SqliteSession session, RoomId room, long from, int limit) throws SQLException {
        Optional<ChainHead> head = session.first(
                        "SELECT head_number, head_hash FROM rooms WHERE room_id = ?", row -> head(row, 1), room.value())
                .flatMap(found -> found);
        return head.isPresent() ? links(session, new LinkPage(room, head.get(), from, limit), room) : List.of();
    }

    private static List<RoomLink> links(SqliteSession session, LinkPage page, RoomId room) throws SQLException {
        // Reads row by row, because the page may reach its limit of bytes long before its limit of links.
        SqliteSession.Cursor<byte[]> rows = session.cursor(
                "SELECT link FROM links WHERE room_id = ? AND number >= ? ORDER BY number",
                row -> row.getBytes(1),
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

    /** @param column the column with the number, which is followed by the column with the hash */
    private static Optional<ChainHead> head(ResultSet row, int column) throws SQLException {
        byte @Nullable [] hash = row.getBytes(column + 1);
        return hash == null ? Optional.empty() : Optional.of(new ChainHead(row.getLong(column), ChainDigest.of(hash)));
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private record Revised(Room room, Optional<ChainHead> head, OptionalInt shard, long revision) {}
}
