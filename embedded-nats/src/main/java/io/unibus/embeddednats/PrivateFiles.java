package io.unibus.embeddednats;

import io.unibus.embeddednats.NatsServerException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Creates files and directories that only their owner can read, from the moment they exist. Files appear complete or
 * not at all.
 */
final class PrivateFiles {
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    private PrivateFiles() {}

    /** Creates the directory and its parents, mode 0700, unless it exists. Returns its real path. */
    static Path directory(Path directory) {
        try {
            return Files.createDirectories(directory, mode("rwx------")).toRealPath();
        } catch (IOException e) {
            throw unusable("create the directory", directory, e);
        }
    }

    /** Refuses a directory in which other users could replace a program. */
    static void requireUnwritableByOthers(Path directory) {
        try {
            if (POSIX
                    && Files.getPosixFilePermissions(directory).stream()
                            .anyMatch(
                                    EnumSet.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE)
                                            ::contains)) {
                throw new NatsServerException(
                        Reason.DIRECTORY_UNUSABLE,
                        "others may write to " + directory + ", and could replace the program there; run `chmod go-w "
                                + directory + "`, or choose another directory");
            }
        } catch (IOException e) {
            throw unusable("read the permissions of", directory, e);
        }
    }

    /** Creates a temporary file beside the target, mode 0600 or 0700, which {@link #publish} moves to the target. */
    static Path temporary(Path target, boolean executable) throws IOException {
        return Files.createTempFile(
                directoryOf(target), "." + target.getFileName(), ".tmp", mode(executable ? "rwx------" : "rw-------"));
    }

    /** Syncs the temporary file to the disk and moves it to the target atomically. */
    static void publish(Path temporary, Path target) throws IOException {
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(directoryOf(target));
    }

    /** Writes a file of mode 0600 atomically: a reader sees either the old text or the new. */
    static void write(Path target, String text) {
        write(target, text, temporary -> Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Writes a file as {@link #write} does, and syncs it to the disk, so that it survives a power failure. */
    static void writeDurably(Path target, String text) {
        write(target, text, temporary -> publish(temporary, target));
    }

    private interface Move {
        void from(Path temporary) throws IOException;
    }

    private static void write(Path target, String text, Move move) {
        try {
            Path temporary = temporary(target, false);
            try {
                Files.write(temporary, text.getBytes(StandardCharsets.UTF_8));
                move.from(temporary);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            throw unusable("write", target, e);
        }
    }

    static NatsServerException unusable(String what, Path path, IOException cause) {
        String why = cause instanceof AccessDeniedException
                ? "permission denied for user " + System.getProperty("user.name")
                : cause.getMessage() + " (" + cause.getClass().getSimpleName() + ")";
        return new NatsServerException(
                Reason.DIRECTORY_UNUSABLE,
                "cannot " + what + " " + path + ": " + why
                        + "; choose another directory, or make this user its owner, and check that there is space",
                cause);
    }

    static void syncDirectory(Path directory) throws IOException {
        if (POSIX) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    private static Path directoryOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        return parent == null ? file.toAbsolutePath() : parent;
    }

    static FileAttribute<?>[] mode(String permissions) {
        if (!POSIX) {
            return new FileAttribute<?>[0];
        }
        FileAttribute<Set<PosixFilePermission>> attribute =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
        return new FileAttribute<?>[] {attribute};
    }
}
