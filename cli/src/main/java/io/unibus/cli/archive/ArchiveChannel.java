package io.unibus.cli.archive;

import io.unibus.protocol.internal.disk.FileAccess;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** One open file of an archive, which logrotate may move, delete or truncate at any time. Used by one thread; closed by its creator. */
final class ArchiveChannel implements Closeable {
    private static final int BLOCK_BYTES = 64 << 10;

    private final Path path;
    private final Object key;
    private final FileChannel channel;
    private final Writer out;

    /** The start of the first line that is not yet known to be in the archive for good. */
    private long unconfirmed = Long.MAX_VALUE;

    /** A line that is written piece by piece, and can be written again. */
    interface Line {
        void writeTo(Consumer<String> pieces);
    }

    private ArchiveChannel(Path path, Object key, FileChannel channel) {
        this.path = path;
        this.key = key;
        this.channel = channel;
        // An OutputStream repeats a short write, as on a disk that is nearly full.
        this.out = new OutputStreamWriter(Channels.newOutputStream(channel), StandardCharsets.UTF_8);
    }

    /** Opens a file, or creates one that only this user can read. */
    static ArchiveChannel open(Path path) throws IOException {
        while (true) {
            // A channel does not tell its key, so the path must have the same one before and after.
            Optional<Object> key = keyOf(path);
            FileChannel channel = FileChannel.open(
                    path,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    FileAccess.ofPrivateFile(path));
            if (key.isPresent() && key.equals(keyOf(path))) {
                return new ArchiveChannel(path, key.get(), channel);
            }
            channel.close();
        }
    }

    /** Returns what tells a file from others, if it exists. On Windows, which has no such key, that is only its path. */
    private static Optional<Object> keyOf(Path path) throws IOException {
        try {
            Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
            return Optional.of(Objects.requireNonNullElse(key, path));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the path names another file by now, or none. */
    boolean isMoved() throws IOException {
        return !keyOf(path).equals(Optional.of(key));
    }

    /** Locks a byte beyond any end, since Windows would keep readers from locked bytes. */
    boolean tryLock() throws IOException {
        return channel.tryLock(Long.MAX_VALUE - 1, 1, /* shared= */ false) != null;
    }

    long size() throws IOException {
        return channel.size();
    }

    void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    /** Returns the position after the last such byte in a range, or else its start. */
    long afterLast(IntPredicate wanted, long start, long end) throws IOException {
        for (long blockEnd = end; blockEnd > start; blockEnd -= BLOCK_BYTES) {
            long blockStart = Math.max(start, blockEnd - BLOCK_BYTES);
            String block = read(blockStart, blockEnd);
            for (int length = block.length(); length > 0; length--) {
                if (wanted.test(block.charAt(length - 1))) {
                    return blockStart + length;
                }
            }
        }
        return start;
    }

    /** Returns one character for each byte. */
    String read(long start, long end) throws IOException {
        return new String(readBytes(start, end), StandardCharsets.ISO_8859_1);
    }

    byte[] readBytes(long start, long end) throws IOException {
        return Channels.newInputStream(channel.position(start)).readNBytes((int) (end - start));
    }

    /** Adds a missing last line break, which an editor can also remove while the file is open. Moves to the end of the file. */
    void endOpenLine() throws IOException {
        long size = channel.size();
        boolean isOpen = size > 0 && !read(size - 1, size).equals("\n");
        channel.position(size);
        if (isOpen) {
            out.write('\n');
            out.flush();
        }
    }

    /** Appends a line, which stays whole even if the file is truncated meanwhile. */
    void append(Line line) throws IOException {
        boolean hadZeros = beginsWithZero();
        endOpenLine();
        unconfirmed = Math.min(unconfirmed, channel.position());
        try {
            line.writeTo(this::write);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        out.flush();
        // A write beyond the end of a truncated file leaves zeros before it.
        if (!hadZeros && beginsWithZero()) {
            channel.truncate(0);
            append(line);
        }
    }

    private boolean beginsWithZero() throws IOException {
        return read(0, 1).equals("\0");
    }

    private void write(String piece) {
        try {
            out.write(piece);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends the lines of a moved file that may have come too late for its compression. */
    void appendUnconfirmedOf(ArchiveChannel moved) throws IOException {
        if (moved.unconfirmed < moved.size()) {
            endOpenLine();
            unconfirmed = channel.position();
            Channels.newInputStream(moved.channel.position(moved.unconfirmed))
                    .transferTo(Channels.newOutputStream(channel));
        }
    }

    /** Forces all lines to the disk. Returns false if the file was moved, so that its latest lines may be in no archive. */
    boolean confirm() throws IOException {
        channel.force(true);
        if (isMoved()) {
            return false;
        }
        unconfirmed = Long.MAX_VALUE;
        return true;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
