package io.unibus.client.internal.profile;

import io.unibus.client.HostUser;
import io.unibus.client.SecretFile;
import io.unibus.client.internal.runtime.BoundedWaits;
import io.unibus.client.internal.state.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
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
        if (DurableFiles.isPosix(file) && !SecretFile.isPrivate(file, HostUser.id()) && !isMountedSecret(file)) {
            throw new IOException(
                    "it is accessible to other users: run `chmod 600 " + file
                            + "`, and if others may have read it, join with a new profile. In a container, mount it read-only with mode 0644 or 0444");
        }
    }

    /**
     * Returns whether a file is mounted read-only, as containers get their secrets. The usual modes let everybody in the container
     * read it, and nobody there can change that. Others must not be able to write it outside, unless root keeps it in memory.
     */
    private static boolean isMountedSecret(Path file) {
        try {
            return MountTable.isReadOnly(file)
                    && (Collections.disjoint(
                                    Files.getPosixFilePermissions(file), PosixFilePermissions.fromString("----w--w-"))
                            || (Files.getFileStore(file).type().equals("tmpfs") && SecretFile.ownerOf(file) == 0));
        } catch (IOException e) {
            return false; // the table of mounts cannot be read
        }
    }

    /** @throws FileAlreadyExistsException when the file exists, which then is unchanged */
    public static void create(Path file, ProfileText text) throws IOException {
        createParents(file);
        Path draft = writeBeside(file, text);
        try {
            try {
                Files.createLink(file, draft); // unlike a rename, it fails if another process was faster
            } catch (FileAlreadyExistsException e) {
                throw e;
            } catch (FileSystemException | UnsupportedOperationException e) { // a file system without hard links
                Files.move(draft, file);
            }
        } finally {
            Files.deleteIfExists(draft);
        }
        DurableFiles.forceName(file);
    }

    /** Replaces the file, or the one that it is a symbolic link to. */
    public static void replace(Path file, ProfileText text) throws IOException {
        Path target = file.toRealPath();
        Path draft = writeBeside(target, text);
        try {
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        DurableFiles.forceName(target);
    }

    /** Creates the missing directories above a path, for their owner alone. */
    public static void createParents(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            try {
                Files.createDirectories(parent, mode(path, "rwx------"));
            } catch (FileAlreadyExistsException e) {
                throw new IOException(e.getFile() + " is not a directory", e);
            }
        }
    }

    private static Path writeBeside(Path file, ProfileText text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.toBytes());
        Path draft = Files.createTempFile(
                file.toAbsolutePath().resolveSibling("."), "." + file.getFileName(), ".new", mode(file, "rw-------"));
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(draft);
            throw e;
        }
        return draft;
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return DurableFiles.isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
