package io.unibus.store.sqlite;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.UserStatus;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import io.unibus.store.UserPromotion;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads and writes the table {@code users}. */
final class UserRows {
    private static final String COLUMNS = "SELECT endpoint, handle, role, status, created_at, updated_at, "
            + RecordTable.USERS.verdict() + " FROM users";
    static final String ONE = COLUMNS + " WHERE endpoint = ?";
    static final String ALL = COLUMNS + " ORDER BY endpoint";

    private static final String ACTIVE_ADMINS = "FROM users WHERE role = 'admin' AND status = 'active'";

    private static final String INSERT = "INSERT " + RecordTable.USERS.into("?1, ?2, ?3, ?4, ?5, ?6, ?7");
    private static final String SEAL = RecordTable.USERS.sealWhere("endpoint = ?");

    private UserRows() {}

    static Optional<User> find(SqliteSession session, Endpoint endpoint) throws SQLException {
        return session.first(ONE, UserRows::user, endpoint.nkey());
    }

    static List<User> all(SqliteSession session) throws SQLException {
        return session.list(ALL, UserRows::user);
    }

    static List<User> page(SqliteSession session, PageRequest<Endpoint> page) throws SQLException {
        return session.list(
                COLUMNS + " WHERE endpoint > ? ORDER BY endpoint LIMIT ?",
                UserRows::user,
                page.after().map(Endpoint::nkey).orElse(""),
                page.limit());
    }

    static List<User> named(SqliteSession session, Handle handle) throws SQLException {
        return session.list(COLUMNS + " WHERE folded_handle = ? ORDER BY endpoint", UserRows::user, handle.folded());
    }

    /**
     * Finds the same as {@link #named} without the column of folded handles, which older schemas do not have.
     *
     * @param asCurrent see {@link SqliteSchema#asCurrent}
     */
    static List<User> scanForNamed(SqliteSession session, String asCurrent, Handle handle) throws SQLException {
        List<User> found = new ArrayList<>();
        SqliteSession.Cursor<User> users = session.cursor(asCurrent + ALL, UserRows::user);
        try {
            for (Optional<User> user = users.next(); user.isPresent(); user = users.next()) {
                user.filter(each -> each.handle().folded().equals(handle.folded()))
                        .ifPresent(found::add);
            }
        } finally {
            users.close();
        }
        return found;
    }

    static List<User> withSharedHandles(SqliteSession session, int limit) throws SQLException {
        return session.list(
                COLUMNS + " WHERE folded_handle IN (SELECT folded_handle FROM users GROUP BY folded_handle"
                        + " HAVING count(*) > 1) ORDER BY folded_handle, endpoint LIMIT ?",
                UserRows::user,
                limit);
    }

    static boolean hasAdmin(SqliteSession session) throws SQLException {
        return session.exists("SELECT 1 " + ACTIVE_ADMINS + " LIMIT 1");
    }

    static Outcome<User> add(SqliteSession session, User user) throws SQLException {
        if (find(session, user.endpoint()).isPresent()) {
            return Outcome.refused(new Rejection.UserExists(user.endpoint()));
        }
        RecordTable.USERS.requireNotHidden(session, "endpoint", user.endpoint().nkey());
        Optional<Rejection> taken = takenByAnother(session, user.handle(), user.endpoint());
        if (taken.isPresent()) {
            return Outcome.refused(taken.get());
        }
        insert(session, user);
        return Outcome.done(find(session, user.endpoint()).orElseThrow());
    }

    private static Optional<Rejection> takenByAnother(SqliteSession session, Handle handle, Endpoint endpoint)
            throws SQLException {
        RecordTable.USERS.requireNotHidden(session, "folded_handle", handle.folded());
        return named(session, handle).stream()
                .map(User::endpoint)
                .filter(holder -> !holder.equals(endpoint))
                .findFirst()
                .map(holder -> new Rejection.HandleTaken(handle, holder));
    }

    static Outcome<User> rename(SqliteSession session, Endpoint endpoint, Handle handle, Instant at)
            throws SQLException {
        Optional<User> found = find(session, endpoint);
        if (found.isEmpty()) {
            return Outcome.refused(new Rejection.UserNotFound(endpoint));
        }
        Optional<Rejection> taken = takenByAnother(session, handle, endpoint);
        if (taken.isPresent()) {
            return Outcome.refused(taken.get());
        }
        User user = found.get();
        if (user.handle().equals(handle)) {
            return Outcome.done(user);
        }
        User renamed = user.renamed(handle, at);
        session.update(
                "UPDATE users SET handle = ?, folded_handle = ?, updated_at = ?, checksum = NULL WHERE endpoint = ?",
                renamed.handle().value(),
                renamed.handle().folded(),
                renamed.updatedAt().toEpochMilli(),
                endpoint.nkey());
        session.update(SEAL, endpoint.nkey());
        return Outcome.done(find(session, endpoint).orElseThrow());
    }

    /** Inserts a user without checking whether the handle is taken. */
    static void insert(SqliteSession session, User user) throws SQLException {
        session.update(
                INSERT,
                user.endpoint().nkey(),
                user.handle().value(),
                user.handle().folded(),
                user.role().toString(),
                user.status().toString(),
                user.createdAt().toEpochMilli(),
                user.updatedAt().toEpochMilli());
    }

    static Outcome<User> revoke(SqliteSession session, Endpoint endpoint, Instant at) throws SQLException {
        Optional<User> found = find(session, endpoint);
        if (found.isEmpty()) {
            return Outcome.refused(new Rejection.UserNotFound(endpoint));
        }
        User user = found.get();
        if (!user.isActive()) {
            return Outcome.done(user);
        }
        if (user.isActiveAdmin() && session.number("SELECT count(*) " + ACTIVE_ADMINS) == 1) {
            return Outcome.refused(new Rejection.LastAdmin(endpoint));
        }
        User revoked = user.revoked(at);
        session.update(
                "UPDATE users SET status = ?, updated_at = ?, checksum = NULL WHERE endpoint = ?",
                revoked.status().toString(),
                revoked.updatedAt().toEpochMilli(),
                endpoint.nkey());
        session.update(SEAL, endpoint.nkey());
        return Outcome.done(find(session, endpoint).orElseThrow());
    }

    static Outcome<User> promote(SqliteSession session, Endpoint endpoint, Instant at) throws SQLException {
        Outcome<User> outcome = UserPromotion.decide(endpoint, find(session, endpoint), at);
        if (outcome instanceof Outcome.Done<User>) {
            session.update(
                    "UPDATE users SET role = 'admin', updated_at = ?, checksum = NULL WHERE endpoint = ? AND role <> 'admin'",
                    at.toEpochMilli(),
                    endpoint.nkey());
            session.update(SEAL, endpoint.nkey());
        }
        return outcome;
    }

    /** Returns whether an earlier version of this program, which has no folded handles, has added users. */
    static boolean hasUnfoldedHandles(SqliteSession session) throws SQLException {
        return session.exists("SELECT 1 FROM users WHERE folded_handle IS NULL LIMIT 1");
    }

    /** Fills in missing folded handles. */
    static void foldHandles(SqliteSession session) throws SQLException {
        SqliteSession.Row<List<String>> read = row -> List.of(row.getString(1), row.getString(2));
        List<List<String>> rows;
        do {
            rows = session.list("SELECT endpoint, handle FROM users WHERE folded_handle IS NULL LIMIT 1000", read);
            for (List<String> row : rows) {
                session.update(
                        "UPDATE users SET folded_handle = ? WHERE endpoint = ?", Handle.fold(row.get(1)), row.get(0));
            }
        } while (!rows.isEmpty());
    }

    static User user(ResultSet row) throws SQLException {
        RecordTable.requireWhole(row);
        return new User(
                new Endpoint(row.getString(1)),
                new Handle(row.getString(2)),
                UserRole.parse(row.getString(3)),
                UserStatus.parse(row.getString(4)),
                Instant.ofEpochMilli(row.getLong(5)),
                Instant.ofEpochMilli(row.getLong(6)));
    }
}
