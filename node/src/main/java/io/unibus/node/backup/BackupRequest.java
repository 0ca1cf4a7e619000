package io.unibus.node.backup;

import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The empty file in a data directory which says that the store was filled anew, so that no backup has its content yet. */
public final class BackupRequest {
    private final Path file;

    public BackupRequest(Path dataDir) {
        this.file = dataDir.resolve("backup-due");
    }

    /** Asks the node for a backup at once. Root may call it too, since the node never opens the file. */
    public void place() throws IOException {
        try {
            FileAccess.createFile(file);
        } catch (FileAlreadyExistsException e) {
            // One request is enough.
        }
    }

    boolean exists() {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    }

    void remove() throws IOException {
        Files.deleteIfExists(file);
    }
}
