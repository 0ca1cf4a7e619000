package io.unibus.store.sqlite;

import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreException;
import io.unibus.store.errors.StoreMigratedException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Translates errors of SQLite into exceptions of the store. It is the only class that reads the <a
 * href="https://www.sqlite.org/rescode.html">result codes</a> of SQLite. Immutable.
 */
final class SqliteErrors {
    private static final int ERROR = 1;
    private static final int BUSY = 5;
    private static final int LOCKED = 6;
    private static final int NOMEM = 7;
    private static final int READONLY = 8;
    private static final int INTERRUPT = 9;
    private static final int IOERR = 10;
    private static final int CORRUPT = 11;
    private static final int FULL = 13;
    private static final int CANTOPEN = 14;
    private static final int NOTADB = 26;

    private static final String RESTORE = "stop the node and restore the file from a backup.";

    private final Path file;

    SqliteErrors(Path file) {
        this.file = file;
    }

    /** Returns the exception for an error that occurred before a commit, so that nothing was written. */
    StoreException notCommitted(SQLException e) {
        if (isDiskFull(e)) {
            return unavailable("the disk is full", "free space on it", e);
        }
        return switch (primaryCode(e)) {
            case BUSY, LOCKED ->
                unavailable(
                        "another process or connection holds its lock",
                        "try again; if this persists, find that process",
                        e);
            case READONLY -> unavailable("it cannot be written", "check its owner, its mode and its mount", e);
            case CANTOPEN ->
                unavailable("it cannot be opened", "check its owner, its mode and the limit on open files", e);
            case NOMEM -> unavailable("there is no memory left", "give the process more", e);
            case INTERRUPT -> closed(e);
            case CORRUPT -> damaged(e.getMessage(), e);
            case NOTADB -> unusable("it is not a SQLite database", "name another file, or " + RESTORE, e);
            case IOERR ->
                unusable("the disk failed: " + e.getMessage(), "check the disk, then start again or " + RESTORE, e);
            default ->
                unusable(
                        "SQLite returned an unexpected error: " + e.getMessage(),
                        "if another program changed the file, " + RESTORE,
                        e);
        };
    }

    /** Returns the exception for a row that does not have the format of this program. */
    StoreException unreadable(MalformedException e) {
        return damaged("a row does not have the format that unibus writes: " + e.getMessage(), e);
    }

    StoreUnusableException damaged(@Nullable String how, @Nullable Throwable cause) {
        return unusable("it is damaged: " + how, RESTORE, cause);
    }

    StoreUnusableException unusable(String what, String next, @Nullable Throwable cause) {
        return new StoreUnusableException("The store " + file + " cannot be used: " + what + ". To do: " + next, cause);
    }

    StoreUnavailableException unavailable(String what, String next, @Nullable Throwable cause) {
        return new StoreUnavailableException(
                "The store " + file + " is not available now: " + what + ". Nothing was written. To do: " + next + ".",
                cause);
    }

    StoreUnavailableException replaced(Path lost) {
        return unavailable(
                lost + " was removed or replaced while this process had it open",
                "put it back, or restart this process to use what is there now",
                null);
    }

    StoreUnusableException staleLog(Path log) {
        return unusable(
                log
                        + " beside it belongs to another copy of this file, and would undo changes or damage the"
                        + " file. Nothing was changed",
                "if this is a backup that you restored, move " + log
                        + " away and start again; otherwise put the previous file back.",
                null);
    }

    StoreMigratedException migrated() {
        return new StoreMigratedException(
                "The store " + file + " is not used any more: its records were migrated to a cluster, see "
                        + MigrationMarkers.migrated(file)
                        + ". Nothing was written. To do: stop this node, and start the nodes with --store kv.");
    }

    StoreUnavailableException closed(@Nullable Throwable cause) {
        return unavailable("it was closed", "open it again", cause);
    }

    StoreUnavailableException interrupted(InterruptedException e) {
        return unavailable("the thread was interrupted while it waited", "try again", e);
    }

    OutcomeUnknownException outcomeUnknown(SQLException e) {
        return new OutcomeUnknownException(
                "The store " + file + " could not confirm a write, which may or may not have happened: "
                        + e.getMessage() + ". To do: check the disk, and read before you write again.",
                e);
    }

    /**
     * Returns whether the outcome of a COMMIT that failed with this error is unknown. The log may contain the whole
     * transaction although SQLite could not confirm it. Recovery after a crash would then apply it.
     */
    static boolean leavesCommitUnknown(SQLException e) {
        int code = primaryCode(e);
        return code == IOERR || code == ERROR;
    }

    /** Returns an error like those of SQLite for damage that it does not notice itself. */
    static SQLException damage(String how) {
        return new SQLiteException(printable(how), SQLiteErrorCode.SQLITE_CORRUPT);
    }

    /** Returns a text in one line and without control characters, which a damaged key may have. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }

    /** Returns whether a query that works on every whole store failed because of the file or its disk. */
    static boolean isDamage(SQLException e) {
        return isAboutContent(e) || (primaryCode(e) == IOERR && !isDiskFull(e));
    }

    static boolean isBusy(SQLException e) {
        int code = primaryCode(e);
        return code == BUSY || code == LOCKED;
    }

    /** Returns whether SQLite could read the file, but found no store in it. */
    static boolean isAboutContent(SQLException e) {
        int code = primaryCode(e);
        return code == ERROR || code == CORRUPT || code == NOTADB;
    }

    /** Returns whether the disk is full. SQLite has a code of its own for the file that processes map into memory. */
    private static boolean isDiskFull(SQLException e) {
        return primaryCode(e) == FULL
                || (e instanceof SQLiteException sqlite
                        && sqlite.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_SHMSIZE);
    }

    private static int primaryCode(SQLException e) {
        return e instanceof SQLiteException sqlite ? sqlite.getResultCode().code & 0xff : ERROR;
    }
}
