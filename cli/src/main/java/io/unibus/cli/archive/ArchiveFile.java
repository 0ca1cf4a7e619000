package io.unibus.cli.archive;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.host.FileAccess;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.client.internal.state.DurableFiles;
import io.unibus.gateway.view.FileViews;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * A file of JSON lines that knows where its feed goes on. Its last whole line decides, so a crash neither loses nor repeats a job.
 * A bookmark beside it says how far the log was read after that line: a time without jobs is then no gap, and the file can be
 * rotated. An editor may have saved either file. Used by one thread; closed by its creator.
 */
public final class ArchiveFile implements StorySink, AutoCloseable {
    private static final int BLOCK_BYTES = 64 << 10;

    /** The byte order mark of UTF-8, with one character for each byte. */
    private static final String BOM = "\u00ef\u00bb\u00bf";

    private final Path path;
    private final Path bookmark;
    private final FileChannel channel;
    private final Writer out;
    private String ofLastLine = "";
    private String flushed = "";

    private ArchiveFile(Path path, FileChannel channel) {
        this.path = path;
        this.bookmark = path.resolveSibling(path.getFileName() + ".cursor");
        this.channel = channel;
        // An OutputStream repeats a short write, as on a disk that is nearly full.
        this.out = new OutputStreamWriter(Channels.newOutputStream(channel), StandardCharsets.UTF_8);
    }

    /** Opens a file, or creates one that only this user can read. {@link #resume} must follow. */
    public static ArchiveFile open(Path path) {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new FatalException(
                    ExitCode.USAGE, "--archive: " + path + " is no regular file; for a pipe, use --follow --json");
        }
        try {
            return new ArchiveFile(
                    path,
                    FileChannel.open(
                            path,
                            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                            FileAccess.ofPrivateFile(path)));
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    /** Locks the file, removes an interrupted write and blank lines from its end, and returns the cursor from which to go on. */
    public Optional<String> resume() {
        try {
            lock();
            long start = read(0, BOM.length()).equals(BOM) ? BOM.length() : 0;
            long end = endOfWholeLines(start);
            if (end == start) {
                channel.truncate(0);
            } else {
                ofLastLine = cursorBefore(end).orElseThrow(this::notAnArchive);
                channel.truncate(end + read(end, end + 2).indexOf('\n') + 1); // keeps its LF or CRLF
                endOpenLine();
            }
            return readBookmark().or(() -> Optional.of(ofLastLine)).filter(cursor -> !cursor.isEmpty());
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    public boolean isEmpty() {
        return ofLastLine.isEmpty();
    }

    /** Locks a byte beyond any end, since Windows would keep readers from locked bytes. */
    private void lock() throws IOException {
        if (channel.tryLock(Long.MAX_VALUE - 1, 1, /* shared= */ false) == null) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "another command is writing the archive " + path + ": stop it, or name another file");
        }
    }

    /** Returns the end of the text without an interrupted write. A line that lacks only its line break is whole. */
    private long endOfWholeLines(long start) throws IOException {
        long end = afterLast(ArchiveFile::isText, start, channel.size());
        long lastLine = afterLast(character -> character == '\n', start, channel.size());
        if (end <= lastLine || cursorBefore(end).isPresent()) {
            return end;
        }
        long before = afterLast(ArchiveFile::isText, start, lastLine);
        // After a power failure, zeros can stand for what was not written.
        String beginning = read(lastLine, lastLine + StoryLines.END_BYTES).split("\0", 2)[0];
        if (!StoryLines.mayBeginWith(beginning) || (before == start && !Files.exists(bookmark))) {
            throw notAnArchive();
        }
        return before;
    }

    private static boolean isText(int character) {
        return !Character.isWhitespace(character);
    }

    private Optional<String> cursorBefore(long end) throws IOException {
        return StoryLines.cursorIn(read(Math.max(0, end - StoryLines.END_BYTES), end));
    }

    /** Returns the position after the last such byte in a range, or else its start. */
    private long afterLast(IntPredicate wanted, long start, long end) throws IOException {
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
    private String read(long start, long end) throws IOException {
        return new String(
                Channels.newInputStream(channel.position(start)).readNBytes((int) (end - start)),
                StandardCharsets.ISO_8859_1);
    }

    /** Returns the cursor in the bookmark, unless that belongs to another last line. A new bookmark claims the file for this command. */
    private Optional<String> readBookmark() throws IOException {
        if (!Files.exists(bookmark)) {
            DurableFiles.replace(bookmark, new byte[0]);
        }
        String text = Files.readString(bookmark, StandardCharsets.ISO_8859_1);
        List<String> lines = text.replace(BOM, "").stripTrailing().lines().toList();
        return lines.size() == 2 && (ofLastLine.isEmpty() || lines.get(0).equals(ofLastLine))
                ? Optional.of(lines.get(1))
                : Optional.empty();
    }

    @Override
    public void ended(JobStory story, String cursor) {
        endOpenLine();
        StoryLines.write(story, cursor, this::append);
        ofLastLine = cursor;
    }

    @Override
    public void skipped(StoryFeed.Gap gap, String cursor) {
        endOpenLine();
        append(StoryLines.of(gap, cursor));
        ofLastLine = cursor;
    }

    /** Adds a missing last line break, which an editor can also remove while the file is open. */
    private void endOpenLine() {
        try {
            long size = channel.size();
            if (size > 0 && !read(size - 1, size).equals("\n")) {
                append("\n");
            }
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    private void append(String text) {
        try {
            channel.position(channel.size()); // logrotate may have truncated the file
            out.write(text);
            if (text.endsWith("\n")) {
                out.flush();
            }
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    @Override
    public boolean flush(String cursor) {
        if (!cursor.equals(flushed)) {
            try {
                channel.force(true);
                DurableFiles.replace(bookmark, (ofLastLine + "\n" + cursor + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw failure(path, e);
            }
            flushed = cursor;
        }
        return true;
    }

    private FatalException notAnArchive() {
        return new FatalException(
                ExitCode.USAGE,
                "--archive: " + path + " does not end with a line of an archive, and is unchanged: name a new file");
    }

    private static FatalException failure(Path path, IOException cause) {
        return new FatalException(
                ExitCode.UNEXPECTED, "cannot write the archive " + path + ": " + FileViews.explain(cause), cause);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw failure(path, e);
        }
    }
}
