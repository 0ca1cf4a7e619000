package io.unibus.node.audit;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Reads one page of an audit log, from its end towards its oldest file. Skips what is not a whole line of the log, and
 * lines of the kind {@code starts}, which only the node needs. Not thread-safe.
 */
public final class AuditReader {
    /** Limits what is read for one page, however few lines match. */
    static final int MAX_BYTES = 4 << 20;

    /** The size of one read, and of the longest line; those of the log have at most 7 KB. */
    private static final int BLOCK_BYTES = 64 << 10;

    private static final int IDENTIFYING_BYTES = 256;

    private final Predicate<String> filter;
    private final int limit;
    private final List<Line> lines = new ArrayList<>();
    private long bytesRead;

    private AuditReader(Predicate<String> filter, int limit) {
        this.filter = filter;
        this.limit = limit;
    }

    /** A line as it stands in the file, which is one JSON object, and its fields. */
    public record Line(String text, JsonObject fields) {}

    /**
     * Lines, newest first.
     *
     * @param next where older lines may be found
     */
    public record Page(List<Line> lines, Optional<Cursor> next) {}

    /**
     * A place in the log.
     *
     * @param file the checksum of the file's first line, which stays when rotation renames the file
     */
    public record Cursor(long file, long offset) {
        private static final Pattern FORM = Pattern.compile("([0-9a-f]{1,8})-([0-9]{1,18})");

        /** @throws MalformedException when the text is not that of a cursor */
        public static Cursor parse(String text) {
            Matcher parts = FORM.matcher(text);
            if (!parts.matches()) {
                throw new MalformedException("before", "before is the value of next in an earlier answer");
            }
            return new Cursor(Long.parseLong(parts.group(1), 16), Long.parseLong(parts.group(2)));
        }

        @Override
        public String toString() {
            return Long.toHexString(file) + "-" + offset;
        }
    }

    /** Reads up to {@code limit} lines that pass the filter; none if the file of {@code before} is gone. */
    public static Page read(Path dataDirectory, Optional<Cursor> before, Predicate<String> filter, int limit)
            throws IOException {
        AuditReader reader = new AuditReader(filter, limit);
        Optional<Cursor> next = reader.readFiles(AuditLog.existingFiles(dataDirectory), before);
        return new Page(List.copyOf(reader.lines), next);
    }

    private Optional<Cursor> readFiles(List<Path> paths, Optional<Cursor> before) throws IOException {
        Optional<Cursor> sought = before;
        Set<Long> seen = new HashSet<>(); // a rotation in between shows a file under two names
        for (Path path : paths) {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
                long id = identify(file);
                if (!seen.add(id) || (sought.isPresent() && sought.get().file() != id)) {
                    continue;
                }
                long end = Math.min(file.length(), sought.map(Cursor::offset).orElse(Long.MAX_VALUE));
                sought = Optional.empty();
                while (end > 0 && !isDone()) {
                    end = readBlock(file, end);
                }
                if (end > 0) {
                    return Optional.of(new Cursor(id, end));
                }
            } catch (FileNotFoundException e) {
                if (Files.exists(path)) { // else it is being rotated
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private static long identify(RandomAccessFile file) throws IOException {
        byte[] head = new byte[(int) Math.min(IDENTIFYING_BYTES, file.length())];
        file.readFully(head);
        CRC32 checksum = new CRC32();
        for (int i = 0; i < head.length && (i == 0 || head[i] != '\n'); i++) {
            checksum.update(head[i]);
        }
        return checksum.getValue();
    }

    private boolean isDone() {
        return lines.size() >= limit || bytesRead >= MAX_BYTES;
    }

    /** Reads the lines of the block that ends at {@code end}, and returns where the unread part of the file ends. */
    private long readBlock(RandomAccessFile file, long end) throws IOException {
        long start = Math.max(0, end - BLOCK_BYTES);
        byte[] block = new byte[(int) (end - start)];
        file.seek(start);
        file.readFully(block);
        bytesRead += block.length;
        int lineEnd = block.length;
        for (int i = block.length - 1; i >= 0; i--) {
            if (block[i] == '\n') {
                offer(new String(block, i + 1, lineEnd - i - 1, StandardCharsets.UTF_8));
                lineEnd = i;
                if (lines.size() >= limit) {
                    return start + i;
                }
            }
        }
        if (start == 0) {
            offer(new String(block, 0, lineEnd, StandardCharsets.UTF_8));
            return 0;
        }
        return lineEnd == block.length ? start : start + lineEnd;
    }

    private void offer(String text) {
        if (text.startsWith("{") && filter.test(text)) {
            try {
                JsonObject fields = JsonObject.parseAnswer(text.getBytes(StandardCharsets.UTF_8));
                if (!fields.requiredString("kind").equals("starts")) {
                    lines.add(new Line(text, fields));
                }
            } catch (MalformedException e) {
                // written in part: just now, or when the disk was full
            }
        }
    }
}
