package io.unibus.store.snapshot;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.protocol.internal.disk.FileAccess;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A snapshot in a file with mode 0600. It holds JSON Lines, plain or encrypted by a {@link Coding}. The whole file is
 * verified when it is opened.
 */
public final class SnapshotFile implements SnapshotSource {
    private static final int BUFFER = 64 * 1024;

    private final Path path;
    private final Coding coding;
    private final SnapshotManifest manifest;
    private final HistoryLineReader.Contents contents;

    private SnapshotFile(Path path, Coding coding, SnapshotManifest manifest, HistoryLineReader.Contents contents) {
        this.contents = contents;
        this.path = path;
        this.coding = coding;
        this.manifest = manifest;
    }

    /** Encodes the lines for the file and decodes them again, for example to encrypt them. */
    public interface Coding {
        Coding PLAIN = new Coding() {
            @Override
            public OutputStream encode(OutputStream file) {
                return file;
            }

            @Override
            public InputStream decode(InputStream file) {
                return file;
            }
        };

        /**
         * Returns a stream that encodes into {@code file}. Closing it must write out everything that is still buffered.
         */
        OutputStream encode(OutputStream file) throws IOException;

        /**
         * Returns a stream that decodes {@code file}. It must fail, not just end, where the file was changed or
         * truncated.
         */
        InputStream decode(InputStream file) throws IOException;
    }

    /** Writes all records of {@code source}, and no histories, to a new file. */
    public static SnapshotManifest write(Path path, Coding coding, SnapshotSource source, ProgressListener progress) {
        return write(path, coding, source, HistorySource.NONE, progress).records();
    }

    /** Writes a snapshot to a stream, which is flushed and stays open. */
    public static SnapshotSummary write(
            OutputStream out, Coding coding, SnapshotSource source, HistorySource histories, ProgressListener progress)
            throws IOException {
        OutputStream bytes = new BufferedOutputStream(new Uncloseable(out), BUFFER);
        SnapshotSummary summary;
        try (OutputStream lines = coding.encode(bytes)) {
            summary = new SnapshotWriter(lines).write(source, histories, progress);
        }
        bytes.flush();
        return summary;
    }

    /**
     * Writes a snapshot to a new file. The file appears under its name only when it is complete and
     * synced to disk.
     *
     * @throws SnapshotException when the file already exists or cannot be written
     */
    public static SnapshotSummary write(
            Path path, Coding coding, SnapshotSource source, HistorySource histories, ProgressListener progress) {
        Path target = path.toAbsolutePath();
        requireAbsent(target);
        Path unfinished = target.resolveSibling(
                target.getFileName() + "." + ProcessHandle.current().pid() + ".tmp");
        try {
            try {
                SnapshotSummary summary = writeNew(unfinished, coding, source, histories, progress);
                DurableFiles.publish(unfinished, target);
                return summary;
            } finally {
                Files.deleteIfExists(unfinished);
            }
        } catch (FileAlreadyExistsException e) {
            throw new SnapshotException(e.getFile() + " exists already and was left as it is: name another file", e);
        } catch (IOException e) {
            throw new SnapshotException("the snapshot cannot be written to " + path + ": " + reason(e), e);
        }
    }

    /**
     * Opens a snapshot and verifies it by reading the whole file once.
     *
     * @throws SnapshotException naming the line, when the snapshot is incomplete or was changed
     */
    public static SnapshotFile open(Path path, Coding coding, ProgressListener progress) {
        try (SnapshotReader reader = reader(path, coding, SnapshotSection.USERS)) {
            long done = 0;
            Map<RoomId, PlacedPolicy> places = new HashMap<>();
            for (var record = reader.next(); record.isPresent(); record = reader.next()) {
                if (record.get() instanceof SnapshotRecord.OfRoom room) {
                    SnapshotHistory.addPlace(room, places);
                }
                progress.at(ProgressListener.Step.CHECK_SOURCE, ++done, 0);
            }
            HistoryLineReader.Contents histories = reader.hasHistories()
                    ? new HistoryLineReader(reader).verify(places, progress)
                    : HistoryLineReader.Contents.NONE;
            return new SnapshotFile(path, coding, reader.manifest(), histories);
        }
    }

    public SnapshotManifest manifest() {
        return manifest;
    }

    public SnapshotSummary summary() {
        return new SnapshotSummary(
                manifest, contents.manifest(), contents.failures(), contents.oversized(), contents.files());
    }

    public HistorySource histories() {
        return contents.histories().isEmpty() && contents.failures().isEmpty() && contents.files() == 0
                ? HistorySource.NONE
                : new Histories();
    }

    @Override
    public long count() {
        return manifest.count();
    }

    @Override
    public SnapshotCursor from(SnapshotSection first) {
        return reader(path, coding, first);
    }

    @Override
    public void close() {}

    private static SnapshotReader reader(Path path, Coding coding, SnapshotSection first) {
        try {
            InputStream file = Files.newInputStream(path);
            try {
                return new SnapshotReader(path.toString(), coding.decode(file), first);
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
        } catch (NoSuchFileException e) {
            throw new SnapshotException(
                    "there is no file " + path + ": name one that `unibus snapshot export` made", e);
        } catch (IOException e) {
            throw new SnapshotException(path + " cannot be read: " + reason(e), e);
        }
    }

    private static SnapshotSummary writeNew(
            Path file, Coding coding, SnapshotSource source, HistorySource histories, ProgressListener progress)
            throws IOException {
        try (FileChannel channel = FileAccess.openDraft(file)) {
            SnapshotSummary summary = write(Channels.newOutputStream(channel), coding, source, histories, progress);
            channel.force(true);
            return summary;
        }
    }

    private static void requireAbsent(Path path) {
        if (Files.exists(path)) {
            throw new SnapshotException(path + " exists already and was left as it is: name another file");
        }
        Path directory = path.getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new SnapshotException("there is no directory " + directory
                    + " that this user can see: make it, or name a file where this user may write");
        }
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "this user has no permission; run the command as the user who has it";
        }
        return e.getClass().getSimpleName().replace("Exception", "") + ": " + e.getMessage();
    }

    /** The histories in the file, which each pass reads anew. */
    private final class Histories implements HistorySource {
        @Override
        public List<SnapshotHistory> histories() {
            return contents.histories();
        }

        @Override
        public long count() {
            return contents.manifest().messages();
        }

        @Override
        public List<HistoryFailure> failures() {
            return contents.failures();
        }

        @Override
        public FileSource files() {
            return contents.files() == 0 ? FileSource.NONE : new StoredFiles();
        }

        @Override
        public HistoryLineReader open() {
            SnapshotReader records = reader(path, coding, SnapshotSection.DELETED_ROOMS);
            try {
                while (records.next().isPresent()) {
                    // The histories follow the last record.
                }
                return new HistoryLineReader(records);
            } catch (RuntimeException e) {
                records.close();
                throw e;
            }
        }
    }

    private final class StoredFiles implements FileSource {
        @Override
        public long count() {
            return contents.files();
        }

        @Override
        public void forEach(BiConsumer<FileEntry, Chunks> action) {
            try (HistoryLineReader lines = new Histories().open()) {
                lines.forEachFile(action);
            }
        }
    }

    /** Keeps the file open when the coding closes its stream, so that the file can still be synced. */
    private static final class Uncloseable extends FilterOutputStream {
        Uncloseable(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
