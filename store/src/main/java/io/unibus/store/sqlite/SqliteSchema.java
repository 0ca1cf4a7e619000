package io.unibus.store.sqlite;

import io.unibus.protocol.chain.LinkContent;
import io.unibus.protocol.chain.RoomLink;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Defines the schema as an ordered list of migrations, to which new ones are only appended. The {@code user_version} of
 * a file is the number of migrations applied to it. Each migration is applied in one transaction together with its
 * version.
 */
final class SqliteSchema {
    /** The application id of unibus databases: {@code UBUS} in ASCII. */
    static final int APPLICATION_ID = 0x55425553;

    /** The minimum number of newest changes that are kept. */
    static final int MIN_CHANGES_KEPT = 10_000;
    /** The number of changes after which old ones are deleted. */
    private static final int CHANGES_BETWEEN_REMOVALS = 500;

    private static final List<String> TABLES = List.of(
            """
            CREATE TABLE meta (
                key TEXT PRIMARY KEY,
                value INTEGER NOT NULL
            ) STRICT, WITHOUT ROWID""",
            "INSERT INTO meta (key, value) VALUES ('last_write', 0)",
            """
            CREATE TABLE users (
                endpoint TEXT PRIMARY KEY CHECK (length(endpoint) = 56),
                handle TEXT NOT NULL,
                role TEXT NOT NULL CHECK (role IN ('admin', 'member')),
                status TEXT NOT NULL CHECK (status IN ('active', 'revoked')),
                created_at INTEGER NOT NULL, -- times are milliseconds since 1970-01-01 UTC
                updated_at INTEGER NOT NULL
            ) STRICT, WITHOUT ROWID""",
            "CREATE INDEX users_active_admins ON users (endpoint) WHERE role = 'admin' AND status = 'active'",
            """
            CREATE TABLE rooms (
                room_id TEXT PRIMARY KEY CHECK (length(room_id) BETWEEN 1 AND 64),
                revision INTEGER NOT NULL CHECK (revision > 0),
                subject TEXT NOT NULL UNIQUE,
                epoch INTEGER NOT NULL CHECK (epoch > 0),
                encrypted INTEGER NOT NULL CHECK (encrypted IN (0, 1)),
                owner TEXT NOT NULL,
                rekey_required INTEGER NOT NULL CHECK (rekey_required IN (0, encrypted)),
                created_at INTEGER NOT NULL,
                updated_at INTEGER NOT NULL,
                FOREIGN KEY (room_id, owner) REFERENCES members (room_id, endpoint) DEFERRABLE INITIALLY DEFERRED
            ) STRICT, WITHOUT ROWID""",
            """
            CREATE TABLE members (
                room_id TEXT NOT NULL REFERENCES rooms (room_id),
                endpoint TEXT NOT NULL CHECK (length(endpoint) = 56),
                role TEXT NOT NULL CHECK (role IN ('owner', 'member')),
                joined_at INTEGER NOT NULL,
                PRIMARY KEY (room_id, endpoint)
            ) STRICT, WITHOUT ROWID""",
            "CREATE INDEX members_by_endpoint ON members (endpoint, room_id)",
            """
            CREATE TABLE sealed_keys (
                room_id TEXT NOT NULL REFERENCES rooms (room_id),
                epoch INTEGER NOT NULL CHECK (epoch > 0),
                endpoint TEXT NOT NULL CHECK (length(endpoint) = 56),
                sealed_key BLOB NOT NULL CHECK (length(sealed_key) > 0),
                PRIMARY KEY (room_id, epoch, endpoint)
            ) STRICT, WITHOUT ROWID""",
            """
            CREATE TRIGGER sealed_keys_never_change BEFORE UPDATE ON sealed_keys
            BEGIN SELECT RAISE(ABORT, 'a sealed key never changes'); END""");

    /**
     * The triggers that record insertions, by their names; see {@link #CHANGES}. An import into an empty store suspends
     * them.
     */
    private static final Map<String, String> INSERTIONS =
            new TreeMap<>(Map.of("users_added", """
            CREATE TRIGGER users_added AFTER INSERT ON users
            BEGIN
                INSERT INTO changes (kind, endpoint, role) VALUES ('user-added', NEW.endpoint, NEW.role);
                INSERT INTO changes (kind, endpoint) SELECT 'user-revoked', NEW.endpoint WHERE NEW.status = 'revoked';
            END""", "rooms_created", """
            CREATE TRIGGER rooms_created AFTER INSERT ON rooms
            BEGIN INSERT INTO changes (kind, room_id, epoch) VALUES ('room-created', NEW.room_id, NEW.epoch); END""", "members_added", """
            CREATE TRIGGER members_added AFTER INSERT ON members
            BEGIN
                INSERT INTO changes (kind, room_id, endpoint, role)
                    VALUES ('member-added', NEW.room_id, NEW.endpoint, NEW.role);
            END"""));

    /**
     * The table of changes, and the triggers that record changes by any program. Kinds are spelled as in {@code
     * StoreChange.Kind}. Each event has only one trigger, because the order of several triggers is undefined.
     */
    private static final List<String> CHANGES = List.of(
            """
            CREATE TABLE changes (
                revision INTEGER PRIMARY KEY AUTOINCREMENT,
                kind TEXT NOT NULL,
                room_id TEXT,
                endpoint TEXT,
                epoch INTEGER,
                role TEXT
            ) STRICT""",
            """
            CREATE TRIGGER changes_are_bounded AFTER INSERT ON changes WHEN NEW.revision %% %d = 0
            BEGIN DELETE FROM changes WHERE revision <= NEW.revision - %d; END""".formatted(CHANGES_BETWEEN_REMOVALS, MIN_CHANGES_KEPT),
            """
            CREATE TRIGGER users_removed AFTER DELETE ON users
            BEGIN INSERT INTO changes (kind, endpoint) VALUES ('user-removed', OLD.endpoint); END""",
            """
            CREATE TRIGGER users_changed AFTER UPDATE ON users WHEN NEW.endpoint = OLD.endpoint
            BEGIN
                INSERT INTO changes (kind, endpoint, role) SELECT 'user-changed', NEW.endpoint, NEW.role
                    WHERE NEW.role <> OLD.role OR NEW.handle <> OLD.handle
                        OR (NEW.status = 'active' AND OLD.status = 'revoked');
                INSERT INTO changes (kind, endpoint) SELECT 'user-revoked', NEW.endpoint
                    WHERE NEW.status = 'revoked' AND OLD.status = 'active';
            END""",
            """
            CREATE TRIGGER users_replaced AFTER UPDATE ON users WHEN NEW.endpoint <> OLD.endpoint
            BEGIN
                INSERT INTO changes (kind, endpoint) VALUES ('user-removed', OLD.endpoint);
                INSERT INTO changes (kind, endpoint, role) VALUES ('user-added', NEW.endpoint, NEW.role);
                INSERT INTO changes (kind, endpoint) SELECT 'user-revoked', NEW.endpoint WHERE NEW.status = 'revoked';
            END""",
            """
            CREATE TRIGGER rooms_deleted AFTER DELETE ON rooms
            BEGIN INSERT INTO changes (kind, room_id) VALUES ('room-deleted', OLD.room_id); END""",
            """
            CREATE TRIGGER rooms_changed AFTER UPDATE ON rooms WHEN NEW.room_id = OLD.room_id
            BEGIN
                INSERT INTO changes (kind, room_id, epoch) SELECT 'room-rekeyed', NEW.room_id, NEW.epoch
                    WHERE NEW.epoch <> OLD.epoch;
                INSERT INTO changes (kind, room_id) SELECT 'room-changed', NEW.room_id
                    WHERE NEW.subject <> OLD.subject OR NEW.encrypted <> OLD.encrypted;
            END""",
            """
            CREATE TRIGGER rooms_replaced AFTER UPDATE ON rooms WHEN NEW.room_id <> OLD.room_id
            BEGIN
                INSERT INTO changes (kind, room_id) VALUES ('room-deleted', OLD.room_id);
                INSERT INTO changes (kind, room_id, epoch) VALUES ('room-created', NEW.room_id, NEW.epoch);
            END""",
            """
            CREATE TRIGGER members_removed AFTER DELETE ON members
            BEGIN
                INSERT INTO changes (kind, room_id, endpoint) VALUES ('member-removed', OLD.room_id, OLD.endpoint);
            END""",
            """
            CREATE TRIGGER members_changed AFTER UPDATE ON members
                WHEN NEW.room_id = OLD.room_id AND NEW.endpoint = OLD.endpoint AND NEW.role <> OLD.role
            BEGIN
                INSERT INTO changes (kind, room_id, endpoint, role)
                    VALUES ('member-role-changed', NEW.room_id, NEW.endpoint, NEW.role);
            END""",
            """
            CREATE TRIGGER members_replaced AFTER UPDATE ON members
                WHEN NEW.room_id <> OLD.room_id OR NEW.endpoint <> OLD.endpoint
            BEGIN
                INSERT INTO changes (kind, room_id, endpoint) VALUES ('member-removed', OLD.room_id, OLD.endpoint);
                INSERT INTO changes (kind, room_id, endpoint, role)
                    VALUES ('member-added', NEW.room_id, NEW.endpoint, NEW.role);
            END""");

    /** The table of links, and the head of each room's chain. */
    private static final List<String> LINKS =
            List.of("ALTER TABLE rooms ADD COLUMN head_number INTEGER CHECK (head_number > 0)", """
            ALTER TABLE rooms ADD COLUMN head_hash BLOB
                CHECK ((head_hash IS NULL) = (head_number IS NULL) AND (head_hash IS NULL OR length(head_hash) = 32))""", """
            CREATE TABLE links (
                room_id TEXT NOT NULL REFERENCES rooms (room_id),
                number INTEGER NOT NULL CHECK (number > 0),
                link BLOB NOT NULL CHECK (length(link) > 0),
                PRIMARY KEY (room_id, number)
            ) STRICT, WITHOUT ROWID""", """
            CREATE TRIGGER links_never_change BEFORE UPDATE ON links
            BEGIN SELECT RAISE(ABORT, 'a link never changes'); END""");

    /** The limits of a room's history; NULL if the room has none. */
    private static final List<String> HISTORIES = List.of(
            "ALTER TABLE rooms ADD COLUMN history_seconds INTEGER CHECK (history_seconds > 0)",
            """
            ALTER TABLE rooms ADD COLUMN history_bytes INTEGER
                CHECK ((history_bytes IS NULL) = (history_seconds IS NULL) AND (history_bytes IS NULL OR history_bytes > 0))""",
            "CREATE INDEX rooms_with_history ON rooms (room_id) WHERE history_seconds IS NOT NULL");

    /** The ids of deleted rooms, which are never used again. */
    private static final List<String> DELETED_ROOMS = List.of("""
            CREATE TABLE deleted_rooms (
                room_id TEXT PRIMARY KEY CHECK (length(room_id) BETWEEN 1 AND 64),
                deleted_at INTEGER NOT NULL
            ) STRICT, WITHOUT ROWID""");

    /**
     * The folded handle, by which handles are compared. It is NULL in rows of other programs; {@link
     * UserRows#foldHandles} fills it in.
     */
    private static final List<String> FOLDED_HANDLES = List.of(
            "ALTER TABLE users ADD COLUMN folded_handle TEXT", "CREATE INDEX users_by_handle ON users (folded_handle)");

    /**
     * The invitations, each as its JSON; the other columns repeat what is searched for. The statements can run again,
     * since a node of 0.0 that ran during the upgrade may have reset the version.
     */
    private static final List<String> INVITATIONS = List.of(
            """
            CREATE TABLE IF NOT EXISTS invitations (
                id TEXT PRIMARY KEY CHECK (length(id) = 64),
                inviter TEXT CHECK (length(inviter) = 56),
                expires_at INTEGER NOT NULL,
                record TEXT NOT NULL
            ) STRICT""",
            "CREATE INDEX IF NOT EXISTS invitations_by_inviter ON invitations (inviter, id)",
            "CREATE INDEX IF NOT EXISTS invitations_by_expiry ON invitations (expires_at)");

    /** The columns that mark a room as a queue, and name the stream that its history shares. */
    private static final List<String> QUEUES_AND_SHARDS = List.of(
            """
            ALTER TABLE rooms ADD COLUMN queue INTEGER NOT NULL DEFAULT 0
                CHECK (queue = 0 OR (queue = 1 AND encrypted = 1 AND history_seconds IS NOT NULL))""",
            "ALTER TABLE rooms ADD COLUMN shard INTEGER CHECK (shard >= 0)",
            "CREATE INDEX histories_by_shard ON rooms (shard, room_id) WHERE history_seconds IS NOT NULL");

    /** The checksums of rows; see {@link RecordTable}. Those of sealed keys and links are all that may change in them. */
    private static final List<String> CHECKSUMS = Stream.of(
                    Stream.of("DROP TRIGGER sealed_keys_never_change", """
            CREATE TRIGGER sealed_keys_never_change BEFORE UPDATE OF room_id, epoch, endpoint, sealed_key ON sealed_keys
            BEGIN SELECT RAISE(ABORT, 'a sealed key never changes'); END""", "DROP TRIGGER links_never_change", """
            CREATE TRIGGER links_never_change BEFORE UPDATE OF room_id, number, link ON links
            BEGIN SELECT RAISE(ABORT, 'a link never changes'); END"""),
                    Stream.of(RecordTable.values()).flatMap(table -> table.migration().stream()))
            .flatMap(statements -> statements)
            .toList();

    private static final List<List<String>> MIGRATIONS = List.of(
            TABLES,
            Stream.concat(CHANGES.stream(), INSERTIONS.values().stream()).toList(),
            LINKS,
            HISTORIES,
            DELETED_ROOMS,
            FOLDED_HANDLES,
            INVITATIONS,
            QUEUES_AND_SHARDS,
            CHECKSUMS);

    /** The migration that only a link of version 3 or later applies. Until then, the releases before can open the file. */
    private static final List<String> RESIZES = List.of("DROP TRIGGER rooms_changed", """
            CREATE TRIGGER rooms_changed AFTER UPDATE ON rooms WHEN NEW.room_id = OLD.room_id
            BEGIN
                INSERT INTO changes (kind, room_id, epoch) SELECT 'room-rekeyed', NEW.room_id, NEW.epoch
                    WHERE NEW.epoch <> OLD.epoch;
                INSERT INTO changes (kind, room_id) SELECT 'room-changed', NEW.room_id
                    WHERE NEW.subject <> OLD.subject OR NEW.encrypted <> OLD.encrypted
                        OR NEW.history_seconds IS NOT OLD.history_seconds OR NEW.history_bytes IS NOT OLD.history_bytes;
            END""");

    /** The newest version of links that needs nothing but the {@link #MIGRATIONS}. Each later one raises the schema's version by one. */
    private static final int PLAIN_LINK_VERSION = 2;

    private SqliteSchema() {}

    static int newestVersion() {
        return versionFor(LinkContent.NEWEST_VERSION);
    }

    private static int versionFor(int linkVersion) {
        return MIGRATIONS.size() + linkVersion - PLAIN_LINK_VERSION;
    }

    /** Prepares a current schema for a link, so that a release which cannot read it refuses the file. Call this in the link's transaction. */
    static void allow(SqliteSession session, RoomLink link) throws SQLException {
        int needed = versionFor(link.content().version());
        if (needed > MIGRATIONS.size() && session.number("PRAGMA user_version") < needed) {
            for (String statement : RESIZES) {
                session.execute(statement);
            }
            session.execute("PRAGMA user_version = " + needed);
        }
    }

    /**
     * Refuses a database that belongs to another program or has a newer schema, before anything is written to it.
     *
     * @throws io.unibus.store.errors.StoreUnusableException saying what the file is instead
     */
    static void requireOurs(SqliteSession session, SqliteErrors errors) throws SQLException {
        // In one transaction, because another process may create the tables between these reads.
        session.run("BEGIN");
        long applicationId = session.number("PRAGMA application_id");
        long version = session.number("PRAGMA user_version");
        boolean fresh = applicationId == 0 && version == 0 && !session.exists("SELECT 1 FROM sqlite_schema LIMIT 1");
        session.run("COMMIT");
        if (!fresh && applicationId != APPLICATION_ID) {
            throw errors.unusable(
                    "it is the database of another program (application id " + applicationId + ", not " + APPLICATION_ID
                            + ")",
                    "name another file; this one was not changed.",
                    null);
        }
        if (version > newestVersion()) {
            throw errors.unusable(
                    "its schema has version " + version + ", newer than the " + newestVersion()
                            + " that this unibus knows",
                    "start it with a newer unibus, or restore a backup made by this one; the file was not changed.",
                    null);
        }
    }

    /** Refuses a database that holds no store, or one that this program cannot read. */
    static void requireStore(SqliteSession session, SqliteErrors errors) throws SQLException {
        requireOurs(session, errors);
        if (session.number("PRAGMA user_version") == 0) {
            throw errors.unusable("it holds no store", "name the file of a node.", null);
        }
    }

    /**
     * Returns a {@code WITH} clause that lets a query for the records of the current schema read an older one, as its
     * migrations would leave it: columns that it lacks are NULL, and tables that it lacks are empty. Call this in the
     * transaction of the query, since a node may upgrade the schema at any other time.
     */
    static String asCurrent(SqliteSession session) throws SQLException {
        if (hasChecksums(session)) {
            return "";
        }
        StringJoiner tables = new StringJoiner(", ", "WITH ", " ");
        for (RecordTable table : RecordTable.values()) {
            List<String> present =
                    session.list("SELECT name FROM pragma_table_info(?)", row -> row.getString(1), table.table());
            String columns = Stream.of((table.columns() + ", checksum").split(", "))
                    .map(column -> present.contains(column) ? column : "NULL AS " + column)
                    .collect(Collectors.joining(", "));
            String source = present.isEmpty() ? " WHERE false" : " FROM main." + table.table();
            tables.add(table.table() + " AS NOT MATERIALIZED (SELECT " + columns + source + ")");
        }
        return tables.toString();
    }

    /** Returns whether the file holds a store that this program can read. */
    static boolean isKnown(SqliteSession session) throws SQLException {
        long version = session.number("PRAGMA user_version");
        return session.number("PRAGMA application_id") == APPLICATION_ID && version > 0 && version <= newestVersion();
    }

    /** Asks the tables and not the version, which may be damaged or reset. One damaged table does not mislead it. */
    static boolean hasChecksums(SqliteSession session) throws SQLException {
        return hasColumn(session, "users", "checksum") || hasColumn(session, "rooms", "checksum");
    }

    static boolean hasColumn(SqliteSession session, String table, String column) throws SQLException {
        return session.exists("SELECT 1 FROM pragma_table_info(?) WHERE name = ?", table, column);
    }

    static boolean isCurrent(SqliteSession session) throws SQLException {
        return session.number("PRAGMA user_version") >= MIGRATIONS.size();
    }

    /** Applies the migrations that are missing. Other processes may do the same concurrently. */
    static void migrate(SqliteSession session) throws SQLException {
        while (!isCurrent(session)) {
            inTransaction(session, SqliteSchema::migrateOnce);
        }
        if (UserRows.hasUnfoldedHandles(session)) {
            inTransaction(session, UserRows::foldHandles);
        }
    }

    private static void inTransaction(SqliteSession session, Migration migration) throws SQLException {
        session.run("BEGIN IMMEDIATE");
        try {
            migration.run(session);
            session.run("COMMIT");
        } catch (SQLException e) {
            try {
                session.run("ROLLBACK");
            } catch (SQLException alreadyRolledBack) {
                e.addSuppressed(alreadyRolledBack);
            }
            throw e;
        }
    }

    private interface Migration {
        void run(SqliteSession session) throws SQLException;
    }

    /** Stops recording insertions as changes, until the end of this transaction or {@link #resumeChanges}. */
    static void suspendChanges(SqliteSession session) throws SQLException {
        for (String trigger : INSERTIONS.keySet()) {
            session.execute("DROP TRIGGER " + trigger);
        }
    }

    /**
     * Records insertions as changes again.
     *
     * @param unrecorded the number of insertions that were not recorded. The revisions advance by this number, so that
     *     listeners notice the gap
     */
    static void resumeChanges(SqliteSession session, long unrecorded) throws SQLException {
        for (String statement : INSERTIONS.values()) {
            session.execute(statement);
        }
        if (session.update("UPDATE sqlite_sequence SET seq = seq + ? WHERE name = 'changes'", unrecorded) == 0) {
            session.update("INSERT INTO sqlite_sequence (name, seq) VALUES ('changes', ?)", unrecorded);
        }
    }

    private static void migrateOnce(SqliteSession session) throws SQLException {
        int version = (int) session.number("PRAGMA user_version");
        if (version >= MIGRATIONS.size()) {
            return; // another process has upgraded the schema
        }
        List<String> migration = MIGRATIONS.get(version);
        // A unibus 0.0 that ran during the upgrade may have reset the version afterwards, and so may a flipped bit.
        boolean applied = (migration.equals(FOLDED_HANDLES) && hasColumn(session, "users", "folded_handle"))
                || (migration.equals(QUEUES_AND_SHARDS) && hasColumn(session, "rooms", "queue"))
                || (version <= MIGRATIONS.indexOf(CHECKSUMS) && hasChecksums(session));
        if (!applied) {
            if (migration.equals(CHECKSUMS)) {
                UserRows.foldHandles(session); // afterwards, it would clear the checksums
            }
            for (String statement : migration) {
                session.execute(statement);
            }
        }
        if (version == 0) {
            DatabaseMark.identify(session);
        }
        session.execute("PRAGMA application_id = " + APPLICATION_ID);
        session.execute("PRAGMA user_version = " + (version + 1));
    }
}
