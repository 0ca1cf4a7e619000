package io.unibus.cli.archive;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.client.internal.inspect.JobStory;
import io.unibus.client.internal.inspect.StoryFeed;
import io.unibus.gateway.view.FileViews;
import io.unibus.protocol.internal.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A file of JSON lines that knows where its feed goes on. Its last whole line decides, so a crash neither loses nor repeats a job.
 * A bookmark beside it says how far the log was read after that line: a time without jobs is then no gap, and the file can be
 * rotated, also while it is open. An editor may have saved either file. Used by one thread; closed by its creator.
 */
public final class ArchiveFile implements StorySink, AutoCloseable {
    /** The byte order mark of UTF-8, with one character for each byte. */
    private static final String BOM = "\u00ef\u00bb\u00bf";

    private final Path path;
    private final Path bookmark;
    private ArchiveChannel channel;
    private String ofLastLine = "";
    private String flushed = "";

    private ArchiveFile(Path path, ArchiveChannel channel) {
        this.path = path;
        this.bookmark = path.resolveSibling(path.getFileName() + ".cursor");
        this.channel = channel;
    }

    /** Opens a file, or creates one that only this user can read. {@link #resume} must follow. */
    public static ArchiveFile open(Path path) {
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new FatalException(
                    ExitCode.USAGE, "--archive: " + path + " is no regular file; for a pipe, use --follow --json");
        }
        try {
            return new ArchiveFile(path, ArchiveChannel.open(path));
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    /** Locks the file, removes an interrupted write and blank lines from its end, and returns the cursor from which to go on. */
    public Optional<String> resume() {
        try {
            ofLastLine = lockAndMend().orElse("");
            return readBookmark().or(() -> Optional.of(ofLastLine)).filter(cursor -> !cursor.isEmpty());
        } catch (IOException e) {
            throw failure(path, e);
        }
    }

    public boolean isEmpty() {
        return ofLastLine.isEmpty();
    }

    /** Makes the file ready for the next line, and returns the cursor of its last one. */
    private Optional<String> lockAndMend() throws IOException {
        lock();
        long start = channel.read(0, BOM.length()).equals(BOM) ? BOM.length() : 0;
        long end = endOfWholeLines(start);
        if (end == start) {
            channel.truncate(0);
            return Optional.empty();
        }
        String cursor = cursorOfLine(start, end).orElseThrow(this::notAnArchive);
        channel.truncate(end + channel.read(end, end + 2).indexOf('\n') + 1); // keeps its LF or CRLF
        channel.endOpenLine();
        return Optional.of(cursor);
    }

    private void lock() throws IOException {
        if (!channel.tryLock()) {
            throw new FatalException(
                    ExitCode.TRY_AGAIN,
                    "another command is writing the archive " + path + ": stop it, or name another file");
        }
    }

    /** Returns the end of the text without an interrupted write. A line that lacks only its line break is whole. */
    private long endOfWholeLines(long start) throws IOException {
        long end = channel.afterLast(ArchiveFile::isText, start, channel.size());
        long lastLine = channel.afterLast(character -> character == '\n', start, channel.size());
        if (end <= lastLine || cursorOfLine(start, end).isPresent()) {
            return end;
        }
        long before = channel.afterLast(ArchiveFile::isText, start, lastLine);
        // After a power failure, zeros can stand for what was not written.
        String beginning =
                channel.read(lastLine, lastLine + StoryLines.END_BYTES).split("\0", 2)[0];
        if (!StoryLines.mayBeginWith(beginning) || (before == start && !Files.exists(bookmark))) {
            throw notAnArchive();
        }
        return before;
    }

    private static boolean isText(int character) {
        return !Character.isWhitespace(character);
    }

    /** Returns the cursor of the last line in a range. It parses the line only if another program has spelled it anew. */
    private Optional<String> cursorOfLine(long start, long end) throws IOException {
        String ending = channel.read(Math.max(start, end - StoryLines.END_BYTES), end);
        Optional<String> cursor = StoryLines.cursorIn(ending);
        if (cursor.isPresent() || !ending.endsWith("}")) {
            return cursor;
        }
        long earliest = Math.max(start, end - StoryLines.MAX_PARSED_BYTES);
        long line = channel.afterLast(character -> character == '\n', earliest, end);
        return StoryLines.parseCursor(channel.readBytes(line, end));
    }

    /** Returns the cursor in the bookmark, unless that belongs to another last line. A new bookmark claims the file for this command. */
    private Optional<String> readBookmark() throws IOException {
        if (!Files.exists(bookmark)) {
            DurableFiles.rewritePrivate(bookmark, new byte[0]);
        }
        String text = Files.readString(bookmark, StandardCharsets.ISO_8859_1);
        List<String> lines = text.replace(BOM, "").stripTrailing().lines().toList();
        return lines.size() == 2 && (ofLastLine.isEmpty() || lines.get(0).equals(ofLastLine))
                ? Optional.of(lines.get(1))
                : Optional.empty();
    }

    @Override
    public void ended(JobStory story, String cursor) {
        append(pieces -> StoryLines.write(story, cursor, pieces), cursor);
    }

    @Override
    public void skipped(StoryFeed.Gap gap, String cursor) {
        append(pieces -> pieces.accept(StoryLines.of(gap, cursor)), cursor);
    }

    private void append(ArchiveChannel.Line line, String cursor) {
        try {
            if (channel.isMoved()) {
                reopen();
            }
            channel.append(line);
        } catch (IOException e) {
            throw failure(path, e);
        }
        ofLastLine = cursor;
    }

    /** Goes on in the file that has the path after a rotation. */
    private void reopen() throws IOException {
        try (ArchiveChannel moved = channel) {
            channel = ArchiveChannel.open(path);
            Optional<String> unused = lockAndMend();
            channel.appendUnconfirmedOf(moved);
        }
    }

    @Override
    public boolean flush(String cursor) {
        try {
            // Even without new lines, the lock must follow the path.
            if (!cursor.equals(flushed) || channel.isMoved()) {
                while (!channel.confirm()) {
                    reopen();
                }
                DurableFiles.rewritePrivate(
                        bookmark, (ofLastLine + "\n" + cursor + "\n").getBytes(StandardCharsets.UTF_8));
                flushed = cursor;
            }
        } catch (IOException e) {
            throw failure(path, e);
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
