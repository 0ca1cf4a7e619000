package io.unibus.store.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Converts databases to an earlier version of the schema. */
final class EarlierSchema {
    private EarlierSchema() {}

    /** Converts a database to the last version of the schema without checksums. */
    static void takeBackToTheEighth(Path file) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (RecordTable table : RecordTable.values()) {
                statement.execute("DROP TRIGGER " + table.table() + "_edited");
                statement.execute("ALTER TABLE " + table.table() + " DROP COLUMN checksum");
            }
            statement.execute("PRAGMA user_version = 8");
        }
    }

    /**
     * Converts a database to the second version of the schema. Deletes links, histories and tombstones of rooms, which
     * that version does not have.
     */
    static void takeBackToTheSecond(Path file) throws SQLException {
        takeBackToTheEighth(file);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.execute("DROP INDEX histories_by_shard");
            statement.execute("ALTER TABLE rooms DROP COLUMN shard");
            statement.execute("ALTER TABLE rooms DROP COLUMN queue");
            statement.execute("DROP TABLE invitations");
            statement.execute("DROP TABLE deleted_rooms");
            statement.execute("DROP TABLE links"); // and its trigger
            statement.execute("DROP INDEX users_by_handle");
            statement.execute("ALTER TABLE users DROP COLUMN folded_handle");
            statement.execute("DROP INDEX rooms_with_history");
            statement.execute("ALTER TABLE rooms DROP COLUMN history_bytes");
            statement.execute("ALTER TABLE rooms DROP COLUMN history_seconds");
            statement.execute("ALTER TABLE rooms DROP COLUMN head_hash");
            statement.execute("ALTER TABLE rooms DROP COLUMN head_number");
            statement.execute("PRAGMA user_version = 2");
        }
    }

    /** Converts a database to the first version of the schema, which also records no changes. */
    static void takeBackToTheFirst(Path file) throws SQLException {
        takeBackToTheSecond(file);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (String name : triggers(statement)) {
                statement.execute("DROP TRIGGER " + name);
            }
            statement.execute("DROP TABLE changes");
            statement.execute("PRAGMA user_version = 1");
        }
    }

    private static List<String> triggers(Statement statement) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet results = statement.executeQuery(
                "SELECT name FROM sqlite_schema WHERE type = 'trigger' AND name <> 'sealed_keys_never_change'")) {
            while (results.next()) {
                names.add(results.getString(1));
            }
        }
        return names;
    }
}
