package io.unibus.streams.file;

import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.snapshot.FileEntry;
import io.unibus.store.snapshot.FileSource;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The files of a bus at one moment. Begin it before the queues are copied, and {@link #list} the files afterwards: a file is complete
 * before a job names it, and none is freed meanwhile, so every copied job has its file. Not thread-safe; closed by whoever began it.
 */
public final class FileExport implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration HOLD_LIMIT = Duration.ofSeconds(3);

    private final FileStreams storage;
    private final ExportHold hold;
    private List<FileRecord> listed = List.of();

    private FileExport(FileStreams storage, ExportHold hold) {
        this.storage = storage;
        this.hold = hold;
    }

    /** @param account leads to the account {@code HISTORY} */
    public static FileExport begin(ConnectionSource account) {
        FileStreams storage = new FileStreams(account, System::nanoTime, TIMEOUT);
        return new FileExport(storage, ExportHold.take(storage.withLimit(HOLD_LIMIT), InstantSource.system()));
    }

    /**
     * Fixes the set of files. A snapshot of the rooms that is taken afterwards has the keys of all of them. Files that look
     * expired belong to it, since only the nodes know whether the clock can be trusted.
     *
     * @throws StoreUnavailableException when the servers do not answer
     */
    public void list() {
        try {
            listed = new FileIndex(System::nanoTime)
                    .read(storage, Freshness.CONFIRMED).stream()
                            .filter(FileRecord::isComplete)
                            .sorted(Comparator.comparing(file -> file.key().text()))
                            .toList();
            if (storage.exists() && hold.hasLapsed()) {
                throw new StreamUnavailableException("files of jobs may have been freed while the queues were copied");
            }
        } catch (StreamUnavailableException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        }
    }

    static StoreUnavailableException unavailable(String reason) {
        return new StoreUnavailableException(
                "the stored files cannot be copied: " + reason
                        + ". To do: check that the nodes run and have disk space, and try again",
                null);
    }

    /** Returns the listed files of the rooms in a snapshot. */
    public FileSource of(SnapshotSource records, FileScope scope) {
        if (listed.isEmpty()) {
            return FileSource.NONE;
        }
        Set<RoomId> unknown =
                listed.stream().map(file -> file.key().room()).collect(Collectors.toCollection(HashSet::new));
        try (SnapshotCursor rooms = records.from(SnapshotSection.ROOMS)) {
            while (rooms.next().orElse(null) instanceof SnapshotRecord.OfRoom record) {
                unknown.remove(record.room().roomId());
            }
        }
        return new Source(listed.stream()
                .filter(file -> scope.includes(file.reservation())
                        && !unknown.contains(file.key().room()))
                .toList());
    }

    @Override
    public void close() {
        hold.close();
    }

    private final class Source implements FileSource {
        private final List<FileRecord> files;
        private final Map<RoomId, HistoryFailure> failures = new TreeMap<>();

        /** Once the servers have been silent, each further file would only wait as long. */
        private Optional<String> outage = Optional.empty();

        Source(List<FileRecord> files) {
            this.files = files;
        }

        @Override
        public long count() {
            return files.size();
        }

        @Override
        public List<HistoryFailure> failures() {
            return List.copyOf(failures.values());
        }

        @Override
        public void forEach(BiConsumer<FileEntry, Chunks> action) {
            for (FileRecord file : files) {
                Iterator<Integer> chunks =
                        IntStream.range(0, file.reservation().chunks()).iterator();
                attempt(file, () -> present(file, Freshness.ANY).or(() -> confirmed(file)))
                        .ifPresent(whole -> action.accept(
                                new FileEntry(
                                        file.key().room(),
                                        whole.status(List.of()),
                                        Math.max(file.attached(), whole.attached())),
                                () -> chunks.hasNext()
                                        ? attempt(file, () -> chunk(file, chunks.next()))
                                        : Optional.empty()));
            }
        }

        private Optional<FileRecord> present(FileRecord file, Freshness freshness) {
            return storage.find(file.key(), freshness)
                    .filter(found -> found.isComplete() && found.upload().equals(file.upload()));
        }

        /** Returns the record unless it was deleted. That is a failure only if a node may have taken it from a job. */
        private Optional<FileRecord> confirmed(FileRecord file) {
            Optional<FileRecord> found = present(file, Freshness.CONFIRMED);
            if (found.isEmpty() && file.reservation().isHeld() && hold.hasLapsed()) {
                fail(file, "it was freed meanwhile");
            }
            return found;
        }

        private Optional<byte[]> chunk(FileRecord file, int index) {
            Optional<byte[]> bytes = storage.read(file, index);
            if (bytes.isEmpty() && confirmed(file).isPresent()) {
                fail(file, "its chunk " + index + " is missing");
            }
            return bytes;
        }

        private <T> Optional<T> attempt(FileRecord file, Supplier<Optional<T>> read) {
            try {
                if (outage.isEmpty()) {
                    return read.get();
                }
            } catch (StreamUnavailableException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw unavailable("interrupted");
                }
                outage = Optional.of(String.valueOf(e.getMessage()));
            }
            fail(file, outage.orElseThrow());
            return Optional.empty();
        }

        private void fail(FileRecord file, String reason) {
            RoomId room = file.key().room();
            failures.putIfAbsent(
                    room, new HistoryFailure(room, "file " + file.key().id() + " cannot be read: " + reason));
        }
    }
}
