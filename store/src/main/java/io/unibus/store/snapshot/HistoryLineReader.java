package io.unibus.store.snapshot;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.digest.Sha256Digest;
import io.unibus.protocol.internal.file.FileReservation;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Reads the histories of a snapshot from a reader that has passed its records. Every failure is a {@link
 * SnapshotException} that names the file and the line. Not thread-safe; use it for one pass, which closes the file.
 */
final class HistoryLineReader implements HistorySource.Reader {
    private final SnapshotReader file;
    private final MessageDigest digest = Sha256Digest.create();

    /** The line that was read last; empty before the first. */
    private byte[] line = {};

    HistoryLineReader(SnapshotReader file) {
        this.file = file;
    }

    /** The histories of a file that was verified. */
    record Contents(
            List<SnapshotHistory> histories,
            HistoryManifest manifest,
            List<HistoryFailure> failures,
            long oversized,
            long files) {
        static final Contents NONE = new Contents(List.of(), HistoryManifest.EMPTY, List.of(), 0, 0);
    }

    /**
     * Reads to the end of the file, and verifies the form and the order of the lines, and their manifest.
     *
     * @param places those of the rooms in the file that have a history
     */
    Contents verify(Map<RoomId, PlacedPolicy> places, ProgressListener progress) {
        return file.locating(() -> {
            List<SnapshotHistory> histories = new ArrayList<>();
            long messages = 0;
            long oversized = 0;
            line = file.nextHistoryLine();
            while (HistoryLine.of(line) == HistoryLine.HISTORY) {
                SnapshotHistory history = history(places);
                requireOrder(histories, history);
                histories.add(history);
                for (advance(); history.isQueue() && HistoryLine.of(line) == HistoryLine.ENTRY; advance()) {
                    entry(); // checks the line
                    progress.at(ProgressListener.Step.CHECK_HISTORIES, messages, 0);
                }
                long position = 0;
                for (; HistoryLine.of(line) == HistoryLine.MESSAGE; advance()) {
                    SnapshotMessage message = message();
                    position = requireOrder(position, message, history);
                    oversized += message.isOversized() ? 1 : 0;
                    progress.at(ProgressListener.Step.CHECK_HISTORIES, ++messages, 0);
                }
            }
            long files = verifyFiles(progress);
            List<HistoryFailure> failures = failures();
            HistoryManifest read = new HistoryManifest(
                    histories.size(), messages, HexFormat.of().formatHex(digest.digest()));
            requireManifest(read);
            file.requireEnd();
            return new Contents(List.copyOf(histories), read, failures, oversized, files);
        });
    }

    /** Returns the number of stored files that have all their chunks. */
    private long verifyFiles(ProgressListener progress) throws IOException {
        long whole = 0;
        long chunks = 0;
        while (HistoryLine.of(line) == HistoryLine.FILE) {
            int left = storedFile().status().reservation().chunks();
            for (advance(); HistoryLine.of(line) == HistoryLine.CHUNK; advance()) {
                if (--left < 0 || chunk().length > FileReservation.CHUNK_BYTES) {
                    throw changed("the chunk does not fit its stored file");
                }
                progress.at(ProgressListener.Step.CHECK_FILES, ++chunks, 0);
            }
            whole += left == 0 ? 1 : 0;
        }
        return whole;
    }

    /** Skips the histories, and passes on each stored file. */
    void forEachFile(BiConsumer<FileEntry, FileSource.Chunks> action) {
        Lines lines = new Lines();
        line = file.locating(file::nextHistoryLine);
        while (HistoryLine.of(line) != HistoryLine.MANIFEST) {
            Optional<FileEntry> stored = file.locating(() -> lines.take(HistoryLine.FILE, this::storedFile));
            if (stored.isPresent()) {
                action.accept(stored.get(), () -> file.locating(() -> lines.take(HistoryLine.CHUNK, this::chunk)));
            } else {
                line = file.locating(file::nextHistoryLine);
            }
        }
    }

    private FileEntry storedFile() {
        return FileEntry.fromJson(HistoryLine.FILE.fieldsOf(line));
    }

    private byte[] chunk() {
        return SnapshotMessage.decode(HistoryLine.CHUNK.fieldsOf(line).requiredString("data"));
    }

    private List<HistoryFailure> failures() throws IOException {
        List<HistoryFailure> failures = new ArrayList<>();
        for (; HistoryLine.of(line) == HistoryLine.FAILURE; advance()) {
            failures.add(HistoryFailure.fromJson(HistoryLine.FAILURE.fieldsOf(line)));
        }
        return List.copyOf(failures);
    }

    @Override
    public HistorySource.Messages messagesOf(SnapshotHistory history) {
        return file.locating(() -> {
            while (line.length == 0 || !isStartOf(history)) {
                line = file.nextHistoryLine();
            }
            line = file.nextHistoryLine();
            return new Lines();
        });
    }

    private boolean isStartOf(SnapshotHistory history) {
        return HistoryLine.of(line) == HistoryLine.HISTORY
                && HistoryLine.HISTORY
                        .fieldsOf(line)
                        .requiredString("room_id")
                        .equals(history.room().value());
    }

    /** The rest of the current history, from {@link #line} on. */
    private final class Lines implements HistorySource.Messages {
        @Override
        public Optional<QueueEntry> nextEntry() {
            return file.locating(() -> take(HistoryLine.ENTRY, HistoryLineReader.this::entry));
        }

        @Override
        public Optional<SnapshotMessage> next() {
            return file.locating(() -> {
                while (HistoryLine.of(line) == HistoryLine.ENTRY) {
                    line = file.nextHistoryLine();
                }
                return take(HistoryLine.MESSAGE, HistoryLineReader.this::message);
            });
        }

        private <T> Optional<T> take(HistoryLine kind, Supplier<T> parser) throws IOException {
            if (HistoryLine.of(line) != kind) {
                return Optional.empty();
            }
            T value = parser.get();
            line = file.nextHistoryLine();
            return Optional.of(value);
        }
    }

    private QueueEntry entry() {
        return QueueEntry.fromJson(HistoryLine.ENTRY.fieldsOf(line));
    }

    private void advance() throws IOException {
        digest.update(line);
        digest.update((byte) '\n');
        line = file.nextHistoryLine();
    }

    private SnapshotMessage message() {
        return SnapshotMessage.fromJson(HistoryLine.MESSAGE.fieldsOf(line));
    }

    private SnapshotHistory history(Map<RoomId, PlacedPolicy> places) {
        JsonObject json = HistoryLine.HISTORY.fieldsOf(line);
        RoomId room = new RoomId(json.requiredString("room_id"));
        long last = json.requiredLong("last");
        json.refuseUnknownFields();
        PlacedPolicy place = places.get(room);
        if (place == null) {
            throw changed("the file has no room " + room + " with a history");
        }
        if (last < 0) {
            throw changed("the history of room " + room + " ends at position " + last);
        }
        return SnapshotHistory.of(room, place, last);
    }

    private static void requireOrder(List<SnapshotHistory> before, SnapshotHistory next) {
        if (!before.isEmpty()) {
            RoomId previous = before.get(before.size() - 1).room();
            if (previous.value().compareTo(next.room().value()) >= 0) {
                throw changed("the history of room " + next.room() + " does not come after that of " + previous);
            }
        }
    }

    private static long requireOrder(long previous, SnapshotMessage next, SnapshotHistory history) {
        if (next.position() <= previous || next.position() > history.last()) {
            throw changed("position " + next.position() + " of room " + history.room() + " is not between " + previous
                    + " and the end of its history, " + history.last());
        }
        return next.position();
    }

    private void requireManifest(HistoryManifest read) {
        if (HistoryLine.of(line) != HistoryLine.MANIFEST) {
            throw changed("the message belongs to no history");
        }
        HistoryManifest claimed = HistoryManifest.fromJson(HistoryLine.MANIFEST.fieldsOf(line));
        if (!claimed.equals(read)) {
            throw changed("the manifest says " + describe(claimed) + ", and the file has " + describe(read));
        }
    }

    private static String describe(HistoryManifest manifest) {
        return manifest.messages() + " messages in " + manifest.histories() + " histories with the digest "
                + manifest.sha256();
    }

    private static SnapshotException changed(String finding) {
        return new SnapshotException(finding + ": the file was changed");
    }

    @Override
    public void close() {
        file.close();
    }
}
