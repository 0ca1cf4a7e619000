package io.unibus.store.transfer;

import io.unibus.protocol.internal.disk.FileAccess;
import io.unibus.protocol.internal.disk.FileLocks;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.sqlite.MigrationMarkers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Locks a database against concurrent migrations. The lock ends with the process at the latest; whoever took it closes
 * it.
 */
final class MigrationLock implements AutoCloseable {
    private final FileChannel channel;

    private MigrationLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Takes the lock.
     *
     * @throws StoreUnavailableException when another migration of the database is running
     */
    static MigrationLock take(Path database) {
        Path file = MigrationMarkers.migrationLock(database);
        try {
            return new MigrationLock(FileLocks.tryLock(file, FileAccess.ofPrivateFile(file))
                    .orElseThrow(() -> new StoreUnavailableException(
                            "Another migration of " + database + " is running. To do: wait until it has ended.",
                            null)));
        } catch (IOException e) {
            throw new SnapshotException(
                    file + ", which prevents a second migration at the same time, cannot be created: " + e
                            + ". Make its directory writable and run this again",
                    e);
        }
    }

    /** Releases the lock. Keeps the file, since deleting it could remove the lock of another process. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            // The lock is then released when the process ends.
        }
    }
}
