package io.unibus.store.sqlite;

import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.store.snapshot.SnapshotException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Backs up a database with {@code VACUUM INTO}. The copy is consistent, even while others write, and compact. */
public final class SqliteBackup {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private SqliteBackup() {}

    /**
     * Copies {@code file} to {@code <file>.backup-<time>}. The copy appears under this name only when it is complete
     * and synced to disk. Do not run two backups of a file at the same time.
     *
     * @return the copy
     * @throws SnapshotException when the copy already exists or cannot be written
     * @throws io.unibus.store.errors.StoreException when the database cannot be read, or the disk is full
     */
    public static Path take(Path file, Instant now, Duration timeout) {
        Path path = file.toAbsolutePath().normalize();
        Path copy = path.resolveSibling(path.getFileName() + ".backup-" + TIME.format(now));
        Path unfinished = path.resolveSibling(path.getFileName() + ".backup.tmp");
        try {
            try {
                discard(unfinished); // left by a killed process
                // SQLite writes into the empty file, so the copy has the right mode from the beginning.
                FileAccess.createFile(unfinished);
                vacuumInto(path, unfinished, timeout);
                try (FileChannel written = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                    written.force(true);
                }
                DurableFiles.publish(unfinished, copy);
                return copy;
            } finally {
                discard(unfinished);
            }
        } catch (FileAlreadyExistsException e) {
            throw new SnapshotException(e.getFile() + " exists already and was left as it is: try again", e);
        } catch (IOException e) {
            throw new SnapshotException("the backup " + copy + " cannot be written: " + e, e);
        }
    }

    private static void vacuumInto(Path file, Path copy, Duration timeout) {
        SqliteErrors errors = new SqliteErrors(file);
        SqliteSnapshotSource.requireFile(file, errors);
        SqliteSession session =
                new DatabaseFile(file, errors, timeout).openWriter(); // read connections refuse VACUUM INTO
        try {
            session.update("VACUUM INTO ?", copy.toString());
        } catch (SQLException e) {
            throw errors.notCommitted(e);
        } finally {
            session.close();
        }
    }

    private static void discard(Path unfinished) throws IOException {
        Files.deleteIfExists(unfinished);
        Files.deleteIfExists(unfinished.resolveSibling(unfinished.getFileName() + "-journal"));
    }
}
