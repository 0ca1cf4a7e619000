package io.unibus.protocol.internal.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Optional;
import java.util.Set;

/** Locks whole files against other processes. A lock ends with its process at the latest. */
public final class FileLocks {

    private FileLocks() {}

    /** Opens or creates a file, and locks it until it is closed; empty if it is locked already. A symbolic link is refused. */
    public static Optional<FileChannel> tryLock(Path file, FileAttribute<?>[] access) throws IOException {
        FileChannel channel = FileChannel.open(
                file,
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS),
                access);
        boolean isLocked = false;
        try {
            isLocked = channel.tryLock() != null;
            return isLocked ? Optional.of(channel) : Optional.empty();
        } catch (OverlappingFileLockException e) {
            return Optional.empty();
        } finally {
            if (!isLocked) {
                channel.close();
            }
        }
    }
}
