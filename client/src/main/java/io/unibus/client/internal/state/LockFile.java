package io.unibus.client.internal.state;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The file {@code lock} of a state directory, whose bytes are the locks of {@link StateLocks}.
 *
 * <p>POSIX releases all locks of a process on a file when it closes any handle of that file. So all users in a process
 * share one handle, and none blocks on it, since an interrupt would then close it. Thread-safe.
 */
final class LockFile {
    /** The files that are open in this process. Its monitor also guards {@link #users}. */
    private static final Map<Path, LockFile> OPEN = new HashMap<>();

    private final Path path;
    private final FileChannel channel;
    private int users;

    private LockFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /**
     * Adds a user of the file, who calls {@link #release} once.
     *
     * @param path a real path, so that one file has one name
     */
    static LockFile share(Path path) throws IOException {
        synchronized (OPEN) {
            LockFile file = OPEN.get(path);
            if (file == null) {
                file = new LockFile(
                        path,
                        FileChannel.open(
                                path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
                OPEN.put(path, file);
            }
            file.users++;
            return file;
        }
    }

    /** Locks the byte that stands for a name; returns empty while it is locked, in this process or another. */
    Optional<FileLock> tryLock(String name) throws IOException {
        UUID hash = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
        long position = 1 + (hash.getLeastSignificantBits() & (Long.MAX_VALUE >> 1));
        try {
            return Optional.ofNullable(channel.tryLock(position, 1, /* shared= */ false));
        } catch (OverlappingFileLockException e) {
            return Optional.empty();
        }
    }

    /** Removes a user, and closes the file after the last one. */
    void release() throws IOException {
        synchronized (OPEN) {
            if (--users == 0) {
                OPEN.remove(path);
                channel.close();
            }
        }
    }
}
