package io.unibus.benchmarks;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import org.sqlite.SQLiteConnection;

/**
 * The baseline for the creation of a room in SQLite: a transaction of three rows and a counter with
 * {@code synchronous=FULL}, on one connection like in the node.
 */
final class RawSqlite implements AutoCloseable {
    private static final int RECORD_BYTES = 160;
    private static final int BATCH_ROWS = 1_000;

    private final Connection connection;
    private final AtomicLong number = new AtomicLong();
    private final Statement statement;
    private final PreparedStatement room;
    private final PreparedStatement member;
    private final PreparedStatement mark;

    RawSqlite(Path file) throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        connection.unwrap(SQLiteConnection.class).getConnectionConfig().setAutoCommit(false); // as in the store
        statement = connection.createStatement();
        for (String sql : new String[] {
            "PRAGMA journal_mode = WAL",
            "PRAGMA synchronous = FULL",
            "CREATE TABLE rooms (room_id TEXT PRIMARY KEY, subject TEXT UNIQUE, owner TEXT) WITHOUT ROWID",
            "CREATE TABLE members (room_id TEXT, endpoint TEXT, PRIMARY KEY (room_id, endpoint)) WITHOUT ROWID",
            "CREATE INDEX by_endpoint ON members (endpoint, room_id)",
            "CREATE TABLE meta (key TEXT PRIMARY KEY, value INTEGER) WITHOUT ROWID",
            "INSERT INTO meta VALUES ('last_write', 0)"
        }) {
            statement.execute(sql);
        }
        room = connection.prepareStatement("INSERT INTO rooms VALUES (?, ?, ?)");
        member = connection.prepareStatement("INSERT INTO members VALUES (?, ?)");
        mark = connection.prepareStatement("UPDATE meta SET value = ? WHERE key = 'last_write'");
    }

    synchronized void write() throws SQLException {
        long n = number.incrementAndGet();
        statement.execute("BEGIN IMMEDIATE");
        room.setString(1, "room-" + n);
        room.setString(2, "subject-" + n);
        room.setString(3, "owner");
        room.executeUpdate();
        member.setString(1, "room-" + n);
        member.setString(2, "owner");
        member.executeUpdate();
        mark.setLong(1, n);
        mark.executeUpdate();
        statement.execute("COMMIT");
    }

    /** Inserts as many rows as an import of some records, of about their size, by batches in one transaction. */
    synchronized void insertBatched(long rows) throws SQLException {
        statement.execute("CREATE TABLE records (key TEXT PRIMARY KEY, value BLOB) WITHOUT ROWID");
        statement.execute("BEGIN IMMEDIATE");
        String prefix = "k".repeat(RECORD_BYTES / 2);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO records VALUES (?, ?)")) {
            for (long row = 1; row <= rows; row++) {
                insert.setString(1, prefix + row);
                insert.setBytes(2, new byte[RECORD_BYTES / 2]);
                insert.addBatch();
                if (row % BATCH_ROWS == 0 || row == rows) {
                    insert.executeBatch();
                }
            }
        }
        statement.execute("COMMIT");
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
