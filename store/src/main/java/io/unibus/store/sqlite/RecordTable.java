package io.unibus.store.sqlite;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;

/**
 * The tables of records, and the SQL that writes and checks the checksums of their rows. SQLite itself does not notice
 * a flipped bit inside a value.
 *
 * <p>A row whose {@code checksum} is NULL is not checked. Other programs and earlier releases leave it so: they do not
 * name the column, and a trigger clears it at their updates. The columns and their order are part of the stored format.
 */
enum RecordTable {
    USERS("endpoint", "handle, folded_handle, role, status, created_at, updated_at"),
    ROOMS(
            "room_id",
            "subject, epoch, encrypted, owner, rekey_required, created_at, updated_at, history_seconds,"
                    + " history_bytes, queue, shard, revision, head_number, head_hash"),
    MEMBERS("room_id, endpoint", "role, joined_at"),
    SEALED_KEYS("room_id, epoch, endpoint", "sealed_key"),
    LINKS("room_id, number", "link"),
    DELETED_ROOMS("room_id", "deleted_at"),
    INVITATIONS("id", "inviter, expires_at, record");

    /** The name of the result column of {@link #verdict}. */
    private static final String VERDICT = "verdict";

    private final String table;
    private final String key;
    private final String columns;

    RecordTable(String key, String values) {
        this.table = name().toLowerCase(Locale.ROOT);
        this.key = key;
        this.columns = key + ", " + values;
    }

    String table() {
        return table;
    }

    /** Returns the columns that the checksum covers, separated by commas. */
    String columns() {
        return columns;
    }

    /** Returns the statements that add the checksums to the table and to the rows that it has. */
    List<String> migration() {
        return List.of(
                "ALTER TABLE " + table + " ADD COLUMN checksum INTEGER",
                sealWhere("true"),
                "CREATE TRIGGER " + table + "_edited AFTER UPDATE ON " + table + " WHEN NEW.checksum = OLD.checksum"
                        + " BEGIN UPDATE " + table + " SET checksum = NULL WHERE (" + key + ") = ("
                        + qualified("NEW", key) + "); END");
    }

    /**
     * Returns what follows {@code INSERT} in the statement that adds a row with its checksum.
     *
     * @param values an expression for each of the {@link #columns}, with numbered parameters
     */
    String into(String values) {
        return "INTO " + table + " (" + columns + ", checksum) VALUES (" + values + ", " + RowChecksum.of(values) + ")";
    }

    /**
     * Returns the statement that computes the checksums that an update has cleared. Check a row before its update, or
     * this would vouch for its damage.
     */
    String sealWhere(String condition) {
        return "UPDATE " + table + " SET checksum = " + RowChecksum.of(columns) + " WHERE checksum IS NULL AND "
                + condition;
    }

    /** Returns an expression that says what is wrong with a row, and is NULL if nothing is. */
    String fault() {
        return "CASE WHEN " + table + ".checksum <> " + RowChecksum.of(qualified(table, columns))
                + " THEN 'the row ' || concat_ws('/', " + qualified(table, key) + ") || ' of the table " + table
                + " fails its checksum' END";
    }

    /** Returns the result column that {@link #requireWhole(ResultSet)} reads. */
    String verdict() {
        return fault() + " AS " + VERDICT;
    }

    /** Returns the {@link #verdict} on a row that is joined with one of another table. */
    String verdictWith(RecordTable other) {
        return "coalesce(" + fault() + ", " + other.fault() + ") AS " + VERDICT;
    }

    /** Fails if the current row of a query with a {@link #verdict} is damaged. */
    static void requireWhole(ResultSet row) throws SQLException {
        String fault = row.getString(VERDICT);
        if (fault != null) {
            throw SqliteErrors.damage(fault);
        }
    }

    /** Returns whether a row meets a condition. Fails if that row is damaged. */
    boolean hasWhole(SqliteSession session, String condition, Object... arguments) throws SQLException {
        return session.first(
                        "SELECT " + verdict() + " FROM " + table + " WHERE " + condition + " LIMIT 1",
                        row -> {
                            requireWhole(row);
                            return true;
                        },
                        arguments)
                .isPresent();
    }

    /**
     * Fails if damage may hide a value of an indexed column, which would then pass for unused. A search that a damaged
     * key has misled ends beside that key, so it is enough to check the two neighbours.
     */
    void requireNotHidden(SqliteSession session, String column, String value) throws SQLException {
        hasWhole(session, column + " >= ? ORDER BY " + column, value);
        hasWhole(session, column + " < ? ORDER BY " + column + " DESC", value);
    }

    private static String qualified(String table, String columns) {
        return table + "." + columns.replace(", ", ", " + table + ".");
    }
}
