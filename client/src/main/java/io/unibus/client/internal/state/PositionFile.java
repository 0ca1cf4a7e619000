package io.unibus.client.internal.state;

import io.unibus.client.StateDirectoryException;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the position of a frame and the index in it in a file of one line, {@code <reader>.position}, and beside it
 * {@code <reader>.marks} and {@code <reader>.anchor}. The line is overwritten with a single write, so a killed process
 * leaves either the old or the new position. Only the first one is forced to disk: after a loss of power a reader may
 * continue at an earlier position, but does not begin anew, which would skip messages.
 */
final class PositionFile implements PositionStore {
    private static final Pattern LINE = Pattern.compile("([0-9]{19}) ([0-9]{10})\n");
    private static final int LENGTH = 31;

    private final Path path;
    private final FileChannel file;
    private final MarksFile marks;
    private final AnchorFile anchor;
    private final Runnable onClose;
    private boolean durable;
    private boolean closed;

    private PositionFile(Path path, FileChannel file, String reader, Runnable onClose) {
        this.path = path;
        this.file = file;
        this.marks = new MarksFile(path.resolveSibling(reader + ".marks"));
        this.anchor = new AnchorFile(path.resolveSibling(reader + ".anchor"));
        this.onClose = onClose;
    }

    /**
     * Opens the files of a reader; creates that of the position when it does not exist.
     *
     * @param onClose called once, when they are closed
     */
    static PositionFile open(Path directory, String reader, Runnable onClose) {
        Path path = directory.resolve(reader + ".position");
        try {
            requireSameCase(path);
            return new PositionFile(
                    path,
                    FileChannel.open(
                            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    reader,
                    onClose);
        } catch (IOException e) {
            throw new StateDirectoryException("cannot open " + path + ": " + e, e);
        }
    }

    /** Keeps two readers from sharing a position where the file system ignores case, as on Windows and macOS. */
    private static void requireSameCase(Path path) throws IOException {
        String asked = String.valueOf(path.getFileName());
        String found = Files.exists(path) ? String.valueOf(path.toRealPath().getFileName()) : asked;
        if (!found.equals(asked) && found.equalsIgnoreCase(asked)) {
            throw new StateDirectoryException("this file system takes " + path + " for " + found
                    + ": give the saved position a name that differs in more than case");
        }
    }

    @Override
    public Optional<MessagePosition> read() {
        ByteBuffer bytes = ByteBuffer.allocate(LENGTH + 1);
        try {
            int count = 0;
            while (bytes.hasRemaining() && count >= 0) {
                count = file.read(bytes, bytes.position());
            }
        } catch (IOException e) {
            throw new StateDirectoryException("cannot read " + path + ": " + e, e);
        }
        if (Arrays.equals(bytes.array(), new byte[LENGTH + 1])) { // also if the power was lost during the first write
            return Optional.empty();
        }
        Matcher line = LINE.matcher(new String(bytes.array(), 0, bytes.position(), StandardCharsets.US_ASCII));
        if (!line.matches()) {
            throw new StateDirectoryException(
                    path + " is damaged: restore it from a backup, or remove it to begin with new messages");
        }
        durable = true;
        return Optional.of(new MessagePosition(Long.parseLong(line.group(1)), Integer.parseUnsignedInt(line.group(2))));
    }

    @Override
    public void write(MessagePosition position) {
        String line = String.format(Locale.ROOT, "%019d %010d\n", position.position(), position.index());
        ByteBuffer bytes = ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII));
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes, bytes.position());
            }
            if (!durable) {
                file.force(true);
                DurableFiles.forceName(path);
                durable = true;
            }
        } catch (IOException e) {
            throw new StateDirectoryException("cannot write " + path + ": " + e, e);
        }
    }

    @Override
    public Optional<RoomMarks> marks() {
        return marks.read();
    }

    @Override
    public void writeMarks(RoomMarks received) {
        marks.write(received);
    }

    @Override
    public Optional<byte[]> anchor() {
        return anchor.read();
    }

    @Override
    public void writeAnchor(byte[] bytes) {
        anchor.write(bytes);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (file) {
            anchor.close();
        } catch (IOException e) {
            throw new StateDirectoryException("cannot close " + path + ": " + e, e);
        } finally {
            onClose.run();
        }
    }
}
