package io.unibus.node.audit;

import io.unibus.protocol.internal.disk.FileAccess;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An append-only file of lines with mode 0600, rotated by size: a full file becomes {@code .1}, the previous {@code .1}
 * becomes {@code .2}, and so on; the oldest is deleted. Thread-safe.
 *
 * <p>Each line is appended with a single write, so several processes may write to the file. When another process has
 * rotated it, a new file is created. Lines are not synced to disk one by one: a power failure can lose those of the
 * last seconds.
 */
final class AuditFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AuditFile.class);

    /** The number of rotated files that are kept. */
    static final int MAX_ROTATED = 9;

    /** Limits the lines that are kept while the file cannot be written; they are about 200 bytes each. */
    static final int MAX_WAITING = 10_000;

    private final Path path;
    private final long mostBytes;
    private @Nullable OutputStream out;
    private @Nullable Object fileKey;
    private long length;
    private long rotateAt;
    /** The lines that could not be written yet, oldest first. */
    private final Deque<byte[]> waiting = new ArrayDeque<>();

    private boolean failing;
    private long lostLines;

    /** @param mostBytes the size at which a file is rotated; its last line may exceed it */
    AuditFile(Path path, long mostBytes) {
        this.path = path;
        this.mostBytes = mostBytes;
        this.rotateAt = mostBytes;
    }

    /** Returns the existing files, newest first. */
    List<Path> existingFiles() {
        return IntStream.rangeClosed(0, MAX_ROTATED)
                .mapToObj(age -> rotated(path, age))
                .filter(Files::exists)
                .toList();
    }

    private static Path rotated(Path path, int age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }

    /**
     * Appends a line. An error is logged, not thrown, because a full disk must not keep an operator from revoking
     * somebody; the line is kept, and written with the next one that can be.
     *
     * @param line without a line terminator
     */
    synchronized void append(byte[] line) {
        if (waiting.size() < MAX_WAITING) {
            waiting.add(line);
        } else if (lostLines++ == 0) {
            log.error("{} still cannot be written, and changes are not audited from now on", path);
        }
        writeWaiting();
    }

    private void writeWaiting() {
        try {
            for (byte[] line = waiting.peek(); line != null; line = waiting.peek()) {
                write(line);
                waiting.remove();
                if (failing) {
                    failing = false;
                    log.warn("{} can be written again; {} lines were lost", path, lostLines);
                    lostLines = 0;
                }
            }
        } catch (IOException e) {
            if (!failing) {
                failing = true;
                log.warn(
                        "{} cannot be written ({}): the next {} changes are kept in memory until it can; free space"
                                + " there, or make it writable",
                        path,
                        e.toString(),
                        MAX_WAITING);
            }
        }
    }

    private void write(byte[] line) throws IOException {
        byte[] bytes = new byte[line.length + (failing ? 2 : 1)];
        System.arraycopy(line, 0, bytes, failing ? 1 : 0, line.length);
        bytes[0] = failing ? (byte) '\n' : bytes[0]; // ends a line that was written only in part
        bytes[bytes.length - 1] = '\n';
        currentFile().write(bytes);
        length += bytes.length;
    }

    private OutputStream currentFile() throws IOException {
        if (out != null && !Objects.equals(fileKey, readFileKey())) {
            closeFile();
        }
        if (out != null && length >= rotateAt) {
            closeFile();
            rotate();
        }
        OutputStream open = out;
        return open == null ? openFile() : open;
    }

    /** Rotates the files. If that fails, the full file is used until it has grown by {@link #mostBytes} again. */
    private void rotate() {
        try {
            int free = 1;
            while (free < MAX_ROTATED && Files.exists(rotated(path, free))) {
                free++;
            }
            for (int age = free; age > 0; age--) {
                Files.move(rotated(path, age - 1), rotated(path, age), StandardCopyOption.REPLACE_EXISTING);
            }
            rotateAt = mostBytes;
        } catch (IOException e) {
            rotateAt = length + mostBytes;
            log.warn("{} is full but cannot be rotated ({}); lines are still appended to it", path, e.toString());
        }
    }

    private OutputStream openFile() throws IOException {
        try {
            FileAccess.createFile(path);
        } catch (FileAlreadyExistsException e) {
            log.trace("{} is continued", path);
        }
        OutputStream opened =
                new FileOutputStream(path.toFile(), true); // not a channel, which an interrupt would close
        out = opened;
        fileKey = readFileKey();
        length = Files.size(path);
        return opened;
    }

    private @Nullable Object readFileKey() throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void closeFile() throws IOException {
        OutputStream open = out;
        out = null;
        if (open != null) {
            open.close();
        }
    }

    /** Writes the lines that wait, if that is possible now, and closes the file. */
    @Override
    public synchronized void close() {
        writeWaiting();
        if (!waiting.isEmpty()) {
            log.error("{} could not be written, and lacks the last {} lines", path, waiting.size() + lostLines);
        }
        try {
            closeFile();
        } catch (IOException e) {
            log.warn("{} could not be closed: {}", path, e.getMessage());
        }
    }
}
