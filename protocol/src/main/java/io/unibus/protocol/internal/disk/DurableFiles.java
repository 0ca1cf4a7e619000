package io.unibus.protocol.internal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes the files of peers and nodes. Unless a method says otherwise, they survive a loss of power once it has returned. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces everything from an offset on; creates the file when it does not exist. */
    public static void writeFrom(Path file, long offset, byte[] bytes) throws IOException {
        write(file, offset, bytes);
        if (offset == 0) {
            forceName(file);
        }
    }

    /** Replaces a file, which has either its old or its new content at any time. One writer at a time may call it. */
    public static void replace(Path file, byte[] bytes) throws IOException {
        Path draft = draftOf(file);
        write(draft, 0, bytes);
        HostSystem.current().rename(draft, file);
        forceName(file);
    }

    /** Replaces a file like {@link #replace}, but does not wait for the disk. A loss of power may undo or damage it. */
    public static void replaceUnforced(Path file, byte[] bytes) throws IOException {
        HostSystem.current().rename(Files.write(draftOf(file), bytes), file);
    }

    private static Path draftOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    /** Replaces a file with one that no other user can open at any time. Of several writers, the last one wins. */
    public static void replacePrivate(Path file, byte[] bytes) throws IOException {
        writePrivate(file, bytes, HostSystem.current()::rename);
    }

    /** Replaces a file like {@link #replacePrivate}, for one writer at a time. It removes the draft of a killed process. */
    public static void rewritePrivate(Path file, byte[] bytes) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = FileAccess.openDraft(draft)) {
            write(channel, bytes);
        }
        HostSystem.current().rename(draft, file);
        forceDirectoryOf(file);
    }

    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            forceDirectoryOf(file);
        }
    }

    /**
     * Creates a file that no other user can open at any time, and of which no reader sees a part.
     *
     * @throws FileAlreadyExistsException when the file exists, which then is unchanged
     */
    public static void createPrivate(Path file, byte[] bytes) throws IOException {
        if (Files.exists(file)) { // also in a directory that would refuse the draft
            throw new FileAlreadyExistsException(file.toString());
        }
        writePrivate(file, bytes, DurableFiles::renameUnlessTaken);
    }

    /** Creates a file like {@link #createPrivate}, but fails on a file system without links, where two writers could both succeed. */
    public static void linkPrivate(Path file, byte[] bytes) throws IOException {
        writePrivate(file, bytes, (draft, target) -> Files.createLink(target, draft));
    }

    private interface Rename {
        void run(Path source, Path target) throws IOException;
    }

    private static void writePrivate(Path file, byte[] bytes, Rename rename) throws IOException {
        Path draft = FileAccess.createTempFile(file.toAbsolutePath().resolveSibling("."), ".unibus-", ".new");
        try {
            write(draft, 0, bytes);
            rename.run(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
        forceName(file);
    }

    /**
     * Gives a file its name, once its content has been forced to disk.
     *
     * @throws FileAlreadyExistsException when the target exists
     */
    public static void publish(Path draft, Path target) throws IOException {
        renameUnlessTaken(draft, target);
        forceDirectoryOf(target);
    }

    /**
     * Renames a file, without forcing the name. It uses a link where it can, since a move checks the name only before it takes it.
     *
     * @throws FileAlreadyExistsException when the target exists
     */
    public static void renameUnlessTaken(Path source, Path target) throws IOException {
        try {
            Files.createLink(target, source);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.move(source, target);
        }
        Files.deleteIfExists(source);
    }

    /** Creates the missing directories above a path, for their owner alone. */
    public static void createParents(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            try {
                FileAccess.createDirectories(parent);
            } catch (FileAlreadyExistsException e) {
                throw new IOException(e.getFile() + " is not a directory", e);
            }
            forceName(parent);
        }
    }

    private static void write(Path file, long offset, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            write(channel.truncate(offset).position(offset), bytes);
        }
    }

    private static void write(FileChannel channel, byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
        channel.force(true);
    }

    /** Forces the name of a new file or directory to disk, on systems that need it, and if this user may read its directory. */
    public static void forceName(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && Files.isReadable(directory)) {
            forceDirectoryOf(file);
        }
    }

    private static void forceDirectoryOf(Path file) throws IOException {
        if (FileAccess.hasModes(file)) {
            try (FileChannel directory = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
                directory.force(true);
            }
        }
    }
}
