package io.unibus.client.internal.profile;

import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.stream.Stream;

/** Reads and writes the file of a profile. Others cannot open it at any time, and no reader sees a part of it. */
public final class ProfileFile {
    private ProfileFile() {}

    /** @throws IllegalArgumentException when the file holds no profile */
    public static ProfileText read(Path file) throws IOException {
        return ProfileLine.parse(
                ProfilePipe.isPipe(file)
                        ? ProfilePipe.read(file, BoundedWaits.TIMEOUT)
                        : SecretFile.read(file, ProfileLine.MAX_TEXT_BYTES, () -> requirePrivate(file)));
    }

    /** Returns whether a path stands for a pipe or an open descriptor, which has no lasting place. */
    public static boolean isTransient(Path file) {
        return ProfilePipe.isPipe(file)
                || Stream.of("/dev/stdin", "/dev/fd", "/proc/self/fd").anyMatch(file::startsWith);
    }

    private static void requirePrivate(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException("it is a directory, as Docker makes one for a mounted file that does not exist");
        }
        if (!SecretFile.isPrivate(file, HostUser.id()) && !isMountedSecret(file)) {
            throw new IOException("it is accessible to other users: run `" + FileAccess.restrictCommand(file)
                    + "`, and if others may have read it, join with a new profile"
                    + (FileAccess.hasModes(file) ? ". In a container, mount it read-only with mode 0644 or 0444" : ""));
        }
    }

    /**
     * Returns whether a file is mounted read-only, as containers get their secrets. The usual modes let everybody in the container
     * read it, and nobody there can change that. Others must not be able to write it outside, unless root keeps it in memory.
     */
    private static boolean isMountedSecret(Path file) {
        try {
            return FileAccess.hasModes(file)
                    && MountTable.isReadOnly(file)
                    && (Collections.disjoint(
                                    Files.getPosixFilePermissions(file), PosixFilePermissions.fromString("----w--w-"))
                            || (Files.getFileStore(file).type().equals("tmpfs") && SecretFile.ownerOf(file) == 0));
        } catch (IOException e) {
            return false; // the table of mounts cannot be read
        }
    }

    /** @throws FileAlreadyExistsException when the file exists, which then is unchanged */
    public static void create(Path file, ProfileText text) throws IOException {
        DurableFiles.createParents(file);
        DurableFiles.createPrivate(file, text.toBytes());
    }

    /** Replaces the file, or the one that it is a symbolic link to. */
    public static void replace(Path file, ProfileText text) throws IOException {
        DurableFiles.replacePrivate(file.toRealPath(), text.toBytes());
    }
}
