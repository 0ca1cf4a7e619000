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

/**
 * A file of JSON lines that knows where its feed goes on. Its last whole line decides, so a crash neither loses nor repeats a job.
 * A bookmark beside it says how far the log was read after that line: a time without jobs is then no gap, and the file can be
 * rotated. Used by one thread; closed by its creator.
 */
public final class ArchiveFile implements StorySink, AutoCloseable {
    private static final int BLOCK_BYTES = 64 << 10;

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

    /** Locks the file, removes the rest of an interrupted write, and returns the cursor from which to go on. */
    public Optional<String> resume() {
        try {
            lock();
            long end = endOfLastLine();
            ofLastLine = end == 0
                    ? ""
                    : StoryLines.cursorIn(read(Math.max(0, end - StoryLines.END_BYTES), end))
                            .orElseThrow(this::notAnArchive);
            if (end == 0
                    && channel.size() > 0
                    && !(Files.exists(bookmark) && StoryLines.mayBeginWith(read(0, StoryLines.END_BYTES)))) {
                throw notAnArchive();
            }
            channel.truncate(end);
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

    private long endOfLastLine() throws IOException {
        for (long end = channel.size(); end > 0; end -= BLOCK_BYTES) {
            long start = Math.max(0, end - BLOCK_BYTES);
            int lineFeed = read(start, end).lastIndexOf('\n');
            if (lineFeed >= 0) {
                return start + lineFeed + 1;
            }
        }
        return 0;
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
        List<String> lines = Files.readAllLines(bookmark, StandardCharsets.ISO_8859_1);
        return lines.size() == 2 && (ofLastLine.isEmpty() || lines.get(0).equals(ofLastLine))
                ? Optional.of(lines.get(1))
                : Optional.empty();
    }

    @Override
    public void ended(JobStory story, String cursor) {
        StoryLines.write(story, cursor, this::append);
        ofLastLine = cursor;
    }

    @Override
    public void skipped(StoryFeed.Gap gap, String cursor) {
        append(StoryLines.of(gap, cursor));
        ofLastLine = cursor;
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
