package io.unibus.store.sqlite;

import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.store.errors.StoreUnusableException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.JDBC;
import org.sqlite.SQLiteConnection;

/**
 * Opens connections to the database file and checks the file. Thread-safe.
 *
 * <p>Once SQLite has the file open, this process must not open it by other means: closing that descriptor would release
 * SQLite's POSIX locks. So the checks here use only {@code stat}, {@code chmod} and SQLite itself.
 */
final class DatabaseFile {
    /** The size up to which a file is checked completely when it is opened. That takes about a quarter of a second. */
    static final long MAX_CHECKED_BYTES = 64L << 20;

    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rw-------");
    private static final Pattern FINDING_IN_ROW =
            Pattern.compile("(CHECK constraint failed in|\\S+ value in|row not in PRIMARY KEY order for) \\S+");
    private static final long MAX_IDLE_LOG_BYTES = 16L << 20;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(5);

    private final Path path;
    private final SqliteErrors errors;
    private final Duration timeout;
    private final File migrated;
    /** The device and inode of the file that {@link #prepare} opened. */
    private volatile @Nullable Object openedKey;

    DatabaseFile(Path path, SqliteErrors errors, Duration timeout) {
        this.path = path;
        this.errors = errors;
        this.timeout = timeout;
        this.migrated = MigrationMarkers.migrated(path).toFile();
    }

    /** Opens the file for writing. Creates it if necessary, checks it and brings its schema up to date. */
    SqliteSession prepare() {
        return prepare(session -> {});
    }

    /** @param check may refuse the file before it is changed */
    SqliteSession prepare(Setup check) {
        createPrivately();
        requireOwnLog();
        Object found = fileKey(path);
        SqliteSession prepared = open(session -> {
            SqliteSchema.requireOurs(session, errors);
            checkIfSmall(session);
            check.run(session);
            makePrivate();
            useWriteAheadLog(session);
            configureWriter(session);
            SqliteSchema.migrate(session);
        });
        openedKey = found;
        return prepared;
    }

    SqliteSession openWriter() {
        return open(this::configureWriter);
    }

    SqliteSession openReader() {
        return open(session -> session.execute("PRAGMA query_only = ON"));
    }

    /**
     * Opens an existing store that is undamaged, and leaves an older schema as it is. The connection is for reading, but
     * can hold the write lock.
     */
    SqliteSession openExisting() {
        requireOwnLog();
        return open(session -> {
            SqliteSchema.requireStore(session, errors);
            requireUndamaged(session);
        });
    }

    /** Opens an existing store like {@link #openExisting}, but accepts wrong values in rows whose pages are whole. */
    SqliteSession openForSalvage() {
        requireOwnLog();
        return open(session -> {
            SqliteSchema.requireStore(session, errors);
            for (String finding : session.list("PRAGMA quick_check(1000000)", row -> row.getString(1))) {
                if (!finding.equals("ok") && !FINDING_IN_ROW.matcher(finding).matches()) {
                    throw errors.damaged(finding, null);
                }
            }
        });
    }

    /** Opens an existing store like {@link #openExisting}, but does not check a large one for damage. */
    SqliteSession openForLookups() {
        requireOwnLog();
        return open(session -> {
            SqliteSchema.requireStore(session, errors);
            checkIfSmall(session);
        });
    }

    /**
     * Connects to a file that may be damaged, so that reading and closing leave all files as they were. A connection that
     * may write would apply the log of a killed process, and one that may not would leave a new log behind.
     */
    SqliteSession connectToCheck() throws SQLException {
        return connect(Files.exists(log()) ? "mode=ro" : "mode=rw");
    }

    /**
     * Returns whether the store was migrated to a cluster. If the marker cannot be read, {@link #requireInPlace} fails.
     */
    boolean isMigrated() {
        return migrated.exists(); // in the usual case cheaper than Files.notExists, which creates an exception
    }

    /** Fails if the store was migrated, because the cluster has newer data, or if the file was replaced. */
    void requireInUse() {
        if (isMigrated()) {
            throw errors.migrated();
        }
        requireInPlace();
    }

    /**
     * Fails if the path no longer leads to the file that was opened. Writes to that file would be lost as soon as no
     * process has it open.
     */
    void requireInPlace() {
        Object expected = openedKey;
        if (expected != null && !expected.equals(fileKey(path))) {
            throw errors.replaced(path);
        }
    }

    /** Returns the device and inode of the current write-ahead log, or null if there is none. */
    @Nullable
    Object logKey() {
        return fileKey(log());
    }

    /** Fails if the write-ahead log is no longer the expected one. */
    void requireLogInPlace(@Nullable Object expected) {
        if (expected != null && !expected.equals(logKey())) {
            throw errors.replaced(log());
        }
    }

    /** Returns whether the write-ahead log is empty, so that the database file alone is complete. */
    boolean isLogEmpty() {
        return log().toFile().length() == 0;
    }

    private Path log() {
        return path.resolveSibling(path.getFileName() + "-wal");
    }

    private static @Nullable Object fileKey(Path path) {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    private void requireOwnLog() {
        if (!isLogEmpty() && Files.exists(path)) {
            new StaleLogCheck(errors, log()).run(mode -> connect(mode));
        }
    }

    private SqliteSession open(Setup setup) {
        SqliteSession session;
        try {
            session = connect("mode=rw"); // never creates a file; only prepare does
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        }
        try {
            setup.run(session);
            return session;
        } catch (SQLException e) {
            session.close();
            throw errors.notCommitted(e);
        } catch (RuntimeException e) {
            session.close();
            throw e;
        }
    }

    private SqliteSession connect(String parameter) throws SQLException {
        // A URI, because in a plain path a question mark would begin the options.
        String url = JDBC.PREFIX + "file:" + path.toUri().getRawPath() + "?" + parameter;
        Properties options = new Properties();
        options.setProperty("busy_timeout", Long.toString(timeout.toMillis()));
        options.setProperty("jdbc.get_generated_keys", "false"); // otherwise each INSERT is followed by a query
        SQLiteConnection connection = SqliteLibrary.connect(url, options);
        SqliteSession session = new SqliteSession(connection);
        try {
            RowChecksum.addTo(connection);
        } catch (SQLException e) {
            session.close();
            throw e;
        }
        return session;
    }

    private void configureWriter(SqliteSession session) throws SQLException {
        session.execute("PRAGMA synchronous = FULL");
        session.execute("PRAGMA fullfsync = ON"); // on macOS, a plain sync leaves the data in the disk's cache
        session.execute("PRAGMA foreign_keys = ON");
        session.execute("PRAGMA secure_delete = FAST"); // or a damaged pointer could lead to a row's earlier version
        session.execute("PRAGMA trusted_schema = OFF");
        session.execute("PRAGMA journal_size_limit = " + MAX_IDLE_LOG_BYTES);
    }

    /**
     * Switches to write-ahead logging. Retries while the file is locked, because SQLite does not wait for locks when it
     * changes the journal mode.
     */
    private void useWriteAheadLog(SqliteSession session) throws SQLException {
        LockDeadline deadline = LockDeadline.in(timeout);
        while (true) {
            try {
                session.execute("PRAGMA journal_mode = WAL");
                return;
            } catch (SQLException e) {
                if (!SqliteErrors.isBusy(e) || deadline.hasPassed()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    private void checkIfSmall(SqliteSession session) throws SQLException {
        if (size() <= MAX_CHECKED_BYTES) {
            requireUndamaged(session);
        }
    }

    private void requireUndamaged(SqliteSession session) throws SQLException {
        List<String> findings = session.list("PRAGMA quick_check(3)", row -> row.getString(1));
        if (!findings.equals(List.of("ok"))) {
            throw errors.damaged(String.join("; ", findings), null);
        }
    }

    private void createPrivately() {
        if (Files.isDirectory(path)) {
            throw errors.unusable("it is a directory", "name a file, or move the directory away.", null);
        }
        Path directory = path.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw errors.unusable("there is no directory " + directory, "create it, or name another.", null);
        }
        try {
            // SQLite gives -wal and -shm the mode of this file.
            FileAccess.createFile(path);
        } catch (FileAlreadyExistsException e) {
            requireWritable();
        } catch (IOException e) {
            throw notWritable(e);
        }
        if (!Files.isWritable(directory)) {
            throw notWritable(null);
        }
    }

    private void requireWritable() {
        if (!Files.isReadable(path) || !Files.isWritable(path)) {
            throw notWritable(null);
        }
    }

    private StoreUnusableException notWritable(@Nullable IOException e) {
        return errors.unusable(
                "this process may not read and write it or its directory" + (e == null ? "" : ": " + e),
                "check their owner, their mode and their mount, or name another file.",
                e);
    }

    private void makePrivate() {
        try {
            if (!Files.getPosixFilePermissions(path).equals(PRIVATE)) {
                Files.setPosixFilePermissions(path, PRIVATE);
            }
            for (String suffix : List.of("-wal", "-shm")) {
                Path beside = path.resolveSibling(path.getFileName() + suffix);
                if (Files.exists(beside)) {
                    Files.setPosixFilePermissions(beside, PRIVATE);
                }
            }
        } catch (IOException e) {
            throw notWritable(e);
        }
    }

    private long size() {
        try {
            return Files.size(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    interface Setup {
        void run(SqliteSession session) throws SQLException;
    }
}
