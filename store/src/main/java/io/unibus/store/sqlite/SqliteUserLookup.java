package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.User;
import io.unibus.store.UserLookup;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Reads the users in a SQLite file. Never creates or changes the file, so one with an older schema stays usable for
 * the release that wrote it. Not thread-safe; close it after use.
 */
public final class SqliteUserLookup implements UserLookup {
    private final SqliteErrors errors;
    private final SqliteSession session;

    private SqliteUserLookup(SqliteErrors errors, SqliteSession session) {
        this.errors = errors;
        this.session = session;
    }

    /**
     * Opens a file. Checks it for damage as {@link SqliteStore#open} does.
     *
     * @param timeout how long to wait for locks
     * @throws io.unibus.store.errors.StoreUnusableException when the file does not exist, is damaged, holds no store or
     *     has a newer schema
     */
    public static SqliteUserLookup open(Path file, Duration timeout) {
        Path path = file.toAbsolutePath().normalize();
        SqliteErrors errors = new SqliteErrors(path);
        SqliteSnapshotSource.requireFile(path, errors);
        return new SqliteUserLookup(errors, new DatabaseFile(path, errors, timeout).openForLookups());
    }

    @Override
    public Optional<User> findUser(Endpoint endpoint) {
        return read(() -> session.first(asCurrent() + UserRows.ONE, UserRows::user, endpoint.nkey()));
    }

    @Override
    public List<User> users() {
        return read(() -> session.list(asCurrent() + UserRows.ALL, UserRows::user));
    }

    @Override
    public List<User> usersNamed(Handle handle) {
        return read(() -> UserRows.scanForNamed(session, asCurrent(), handle));
    }

    @Override
    public void close() {
        session.close();
    }

    private String asCurrent() throws SQLException {
        return SqliteSchema.asCurrent(session);
    }

    private <T> T read(Query<T> query) {
        try {
            return query.run();
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        } catch (MalformedException e) {
            throw errors.unreadable(e);
        }
    }

    private interface Query<T> {
        T run() throws SQLException;
    }
}
