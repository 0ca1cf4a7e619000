package io.unibus.client.internal.state;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Writes files so that they survive a loss of power once the call has returned. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces everything from an offset on; creates the file when it does not exist. */
    static void writeFrom(Path file, long offset, byte[] bytes) throws IOException {
        write(file, offset, bytes);
        if (offset == 0) {
            forceName(file);
        }
    }

    /** Replaces a file, which has either its old or its new content at any time. One writer at a time may call it. */
    public static void replace(Path file, byte[] bytes) throws IOException {
        Path newFile = file.resolveSibling(file.getFileName() + ".new");
        write(newFile, 0, bytes);
        Files.move(newFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceName(file);
    }

    private static void write(Path file, long offset, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(offset).position(offset);
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        }
    }

    /** Forces the name of a new file or directory to disk, on systems that need it. */
    public static void forceName(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null && isPosix(directory) && Files.isReadable(directory)) {
            try (FileChannel opened = FileChannel.open(directory)) {
                opened.force(true);
            }
        }
    }

    /**
     * Returns the lines of a file that is appended to, without the rest of an interrupted write: an incomplete last
     * line, or all from the first line with a zero byte, which is what blocks hold that never reached the disk.
     */
    static String completeLines(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1); // an encoding that accepts any bytes
        int zero = text.indexOf(0);
        return text.substring(0, text.lastIndexOf('\n', zero < 0 ? text.length() : zero) + 1);
    }

    public static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
