package io.unibus.store.sqlite;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;

/** A connection with its prepared statements. Used by one thread at a time, except for {@link #interrupt}. */
final class SqliteSession {
    /** The value before the first read; real versions are not negative. */
    private static final long NO_VERSION = -1;
    /** The number of SQLite's instructions after which {@link #stopWhenInterrupted} looks at the thread. */
    private static final int STEPS_BETWEEN_LOOKS = 1_000;

    private final SQLiteConnection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private boolean changed;
    private long dataVersion = NO_VERSION;

    SqliteSession(SQLiteConnection connection) {
        this.connection = connection;
        // Otherwise the driver follows each statement by a BEGIN, to find out whether a transaction is open.
        // This only sets the driver's flag: outside a transaction, SQLite still commits each statement.
        connection.getConnectionConfig().setAutoCommit(false);
    }

    /** Runs a statement without keeping it prepared. */
    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /**
     * Runs a statement without arguments and keeps it prepared. Meant for frequent statements such as {@code BEGIN}.
     */
    void run(String sql) throws SQLException {
        discardingFailed(sql, () -> prepared(sql).execute());
    }

    int update(String sql, Object... arguments) throws SQLException {
        int rows = discardingFailed(sql, () -> bound(sql, arguments).executeUpdate());
        changed |= rows > 0;
        return rows;
    }

    <T> List<T> list(String sql, Row<T> row, Object... arguments) throws SQLException {
        return discardingFailed(sql, () -> {
            List<T> list = new ArrayList<>();
            try (ResultSet results = bound(sql, arguments).executeQuery()) {
                while (results.next()) {
                    list.add(row.read(results));
                }
            }
            return list;
        });
    }

    <T> Optional<T> first(String sql, Row<T> row, Object... arguments) throws SQLException {
        return discardingFailed(sql, () -> {
            try (ResultSet results = bound(sql, arguments).executeQuery()) {
                return results.next() ? Optional.of(row.read(results)) : Optional.empty();
            }
        });
    }

    /** Returns a cursor over the rows. Close it before the session. */
    <T> Cursor<T> cursor(String sql, Row<T> row, Object... arguments) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        try {
            bind(statement, arguments);
            return new Cursor<>(statement, statement.executeQuery(), row);
        } catch (SQLException e) {
            closeQuietly(statement);
            throw e;
        }
    }

    boolean exists(String sql, Object... arguments) throws SQLException {
        return first(sql, results -> true, arguments).isPresent();
    }

    /** Returns the number in the first column of the first row; zero if there is no row. */
    long number(String sql, Object... arguments) throws SQLException {
        return first(sql, results -> results.getLong(1), arguments).orElse(0L);
    }

    /** Returns whether {@link #update} has changed a row since {@link #forgetChanges}. */
    boolean hasChanges() {
        return changed;
    }

    void forgetChanges() {
        changed = false;
    }

    /** Returns whether another connection has committed since the last call. The first call returns true. */
    boolean hasForeignCommits() throws SQLException {
        // Commits of this connection do not change the version: https://www.sqlite.org/pragma.html#pragma_data_version
        long version = Integer.toUnsignedLong((int) number("PRAGMA data_version"));
        boolean differs = version != dataVersion;
        dataVersion = version;
        return differs;
    }

    /** Sets how long SQLite waits for locks of other connections. */
    void setLockTimeout(Duration wait) throws SQLException {
        connection.setBusyTimeout((int) Math.min(Integer.MAX_VALUE, Math.max(1, wait.toMillis())));
    }

    /** Interrupts the running statement. May be called by any thread. */
    void interrupt() {
        try {
            connection.getDatabase().interrupt();
        } catch (SQLException e) {
            // The connection is closed, so nothing is running.
        }
    }

    /** Makes statements fail when the thread that runs them is interrupted. */
    void stopWhenInterrupted() throws SQLException {
        ProgressHandler.setHandler(connection, STEPS_BETWEEN_LOOKS, new ProgressHandler() {
            @Override
            protected int progress() {
                return Thread.currentThread().isInterrupted() ? 1 : 0;
            }
        });
    }

    /** Rolls back an open transaction and closes the connection. Never throws. */
    void close() {
        for (PreparedStatement statement : statements.values()) {
            closeQuietly(statement);
        }
        statements.clear();
        closeQuietly(connection);
    }

    private PreparedStatement bound(String sql, Object... arguments) throws SQLException {
        PreparedStatement statement = prepared(sql);
        bind(statement, arguments);
        return statement;
    }

    private static void bind(PreparedStatement statement, Object... arguments) throws SQLException {
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
    }

    private PreparedStatement prepared(String sql) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        return statement;
    }

    /**
     * Runs a prepared statement. Discards it if it fails, because the driver finalizes failed statements and cannot run
     * them again.
     */
    private <T> T discardingFailed(String sql, Execution<T> execution) throws SQLException {
        try {
            return execution.run();
        } catch (SQLException e) {
            PreparedStatement failed = statements.remove(sql);
            if (failed != null) {
                closeQuietly(failed);
            }
            throw e;
        }
    }

    private static void closeQuietly(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            // A broken connection also fails to close, which does not harm the file.
        }
    }

    /** Reads the rows of a running query one by one. */
    static final class Cursor<T> {
        private final PreparedStatement statement;
        private final ResultSet results;
        private final Row<T> row;

        private Cursor(PreparedStatement statement, ResultSet results, Row<T> row) {
            this.statement = statement;
            this.results = results;
            this.row = row;
        }

        Optional<T> next() throws SQLException {
            return results.next() ? Optional.of(row.read(results)) : Optional.empty();
        }

        void close() {
            closeQuietly(statement);
        }
    }

    private interface Execution<T> {
        T run() throws SQLException;
    }

    /** Reads the current row of a result. */
    interface Row<T> {
        T read(ResultSet results) throws SQLException;
    }
}
