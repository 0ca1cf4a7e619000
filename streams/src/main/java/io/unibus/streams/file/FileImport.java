package io.unibus.streams.file;

import io.unibus.protocol.internal.file.FileStatus;
import io.unibus.store.Outcome;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.snapshot.FileEntry;
import io.unibus.store.snapshot.FileSource;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.streams.history.transfer.HistoryImport;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Copies files into a bus with their times, and reads each chunk back. A file appears only when it is whole, and another copy resumes
 * an interrupted one. The limits for new files do not apply, and the nodes delete what has expired. Not thread-safe.
 */
public final class FileImport {
    private final FileStreams storage;
    private final HistoryImport.Target target;
    private final ProgressListener progress;
    private final InstantSource clock = InstantSource.system();

    /** The files of the last copy that the bus has, and whether this import has written them. */
    private final Map<FileKey, Boolean> copied = new HashMap<>();

    private final List<HistoryFailure> failures = new ArrayList<>();
    private long chunksWritten;

    public FileImport(HistoryImport.Target target, ProgressListener progress) {
        this.storage = new FileStreams(target.account(), System::nanoTime, FileExport.TIMEOUT);
        this.target = target;
        this.progress = progress;
    }

    /**
     * Copies the files that the bus lacks. A further call also deletes those that have left the source since.
     *
     * @throws StoreUnavailableException when the servers do not answer, or any file of a migration fails
     */
    public void copy(FileSource source, FileScope scope) {
        Set<FileKey> gone = new HashSet<>(copied.keySet());
        try {
            source.forEach((file, chunks) -> {
                FileKey key = new FileKey(file.room(), file.status().id());
                if (scope.includes(file.status().reservation())) {
                    gone.remove(key);
                    restore(key, file, chunks);
                }
            });
            Optional<HistoryFailure> failure =
                    Stream.concat(source.failures().stream(), failures.stream()).findFirst();
            if (failure.isPresent() && target.isUnfinishedMigration()) {
                throw FileExport.unavailable(
                        "in room " + failure.get().room() + ", " + failure.get().reason());
            }
            for (FileKey key : gone) {
                storage.find(key, Freshness.CONFIRMED).ifPresent(file -> storage.delete(file, clock.instant()));
                copied.remove(key);
            }
        } catch (StreamUnavailableException e) {
            throw FileExport.unavailable(String.valueOf(e.getMessage()));
        }
    }

    public long written() {
        return copied.values().stream().filter(isWritten -> isWritten).count();
    }

    public long alreadyThere() {
        return copied.size() - written();
    }

    public List<HistoryFailure> failures() {
        return List.copyOf(failures);
    }

    private void restore(FileKey key, FileEntry entry, FileSource.Chunks chunks) {
        FileStatus status = entry.status();
        FileRecord file = reserve(key, status);
        if (!file.sender().equals(status.sender())
                || !file.reservation().equals(status.reservation())
                || (file.isComplete() && !file.descriptor().equals(status.descriptor()))) {
            conflict(key);
        } else if (file.isComplete() || write(file, chunks)) {
            storage.update(
                    key,
                    found -> Outcome.done(found.filter(same -> same.upload().equals(file.upload())
                                    && same.phase().compareTo(FileRecord.Phase.COMPLETE) <= 0)
                            .orElseThrow(
                                    () -> new StreamUnavailableException("file " + key.id() + " was deleted meanwhile"))
                            .completed(status.descriptor().orElseThrow(), status.storedAt())
                            .attachedAt(entry.attached())));
            copied.putIfAbsent(key, !file.isComplete());
        }
    }

    /** Returns the record of a key, which is new if there was none. */
    private FileRecord reserve(FileKey key, FileStatus status) {
        if (!storage.exists()) {
            storage.create(target.replicas());
        }
        Instant now = clock.instant();
        Outcome<FileRecord> stored = storage.update(
                key,
                found -> Outcome.done(found.filter(FileRecord::takesSpace).orElseGet(() -> {
                    found.ifPresent(storage::purgeChunks);
                    return FileRecord.reserved(
                            key,
                            status.sender(),
                            status.reservation(),
                            now,
                            found.map(FileRecord::revision).orElse(0L));
                })));
        return ((Outcome.Done<FileRecord>) stored).value();
    }

    /** Returns whether all chunks are stored. */
    private boolean write(FileRecord file, FileSource.Chunks chunks) {
        for (int index = 0; index < file.reservation().chunks(); index++) {
            Optional<byte[]> bytes = chunks.next();
            if (bytes.isEmpty()) { // the source tells whether that is a failure
                storage.delete(file, clock.instant());
                return false;
            }
            if (!storage.write(file, index, bytes.get())
                    || !Arrays.equals(bytes.get(), storage.read(file, index).orElse(null))) {
                conflict(file.key());
                return false;
            }
            progress.at(ProgressListener.Step.WRITE_FILES, ++chunksWritten, 0);
        }
        return true;
    }

    private void conflict(FileKey key) {
        failures.add(new HistoryFailure(
                key.room(), "the target has another file with the id " + key.id() + ", which was not changed"));
    }
}
