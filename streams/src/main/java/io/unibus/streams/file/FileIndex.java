package io.unibus.streams.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.protocol.RoomId;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The records of all files in memory, without their descriptors. Each reading fetches what has changed. Thread-safe. */
public final class FileIndex {
    /** A purged record leaves no trace in the stream, so the index begins anew this often. */
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private static final long WAIT_MILLIS = 2_000;

    private final LongSupplier nanoTime;
    private final ReentrantLock reading = new ReentrantLock(true);
    private final Map<FileKey, FileRecord> files = new ConcurrentHashMap<>();
    private final AtomicLong through = new AtomicLong();

    @GuardedBy("reading")
    private Deadline end;

    private volatile Usage usage = new Usage(0, 0, 0);

    /**
     * The numbers of files.
     *
     * @param bytes what they take of the budget, together with uploads
     */
    public record Usage(long complete, long uploading, long bytes) {}

    public FileIndex(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.end = Deadline.in(LIFETIME, nanoTime);
    }

    /** Returns the usage as of the last reading, without waiting. */
    public Usage usage() {
        return usage;
    }

    /** Returns the rooms with files as of the last reading, without waiting. */
    public Set<RoomId> rooms() {
        return files.values().stream()
                .filter(FileRecord::takesSpace)
                .map(file -> file.key().room())
                .collect(Collectors.toSet());
    }

    /** @throws StreamUnavailableException when the changes cannot be read in time; the next reading continues this one */
    List<FileRecord> read(FileStreams storage, Freshness freshness) {
        if (!storage.exists()) {
            return List.of();
        }
        try {
            if (reading.tryLock(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    return catchUp(storage, freshness);
                } finally {
                    reading.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new StreamUnavailableException("the list of files is still being read");
    }

    @GuardedBy("reading")
    private List<FileRecord> catchUp(FileStreams storage, Freshness freshness) {
        if (end.hasPassed()) {
            files.clear();
            through.set(0);
            end = Deadline.in(LIFETIME, nanoTime);
        }
        storage.records().readAfter(through.get(), freshness, (key, value) -> {
            if (key.startsWith(FileKey.PREFIX)) {
                add(FileRecord.decode(value));
            }
            through.set(value.sequence());
        });
        if (storage.damageOfRecords().isCurable()) {
            addSkipped(storage);
        }
        List<FileRecord> all = List.copyOf(files.values());
        usage = new Usage(
                all.stream().filter(FileRecord::isComplete).count(),
                all.stream()
                        .filter(file -> file.phase() == FileRecord.Phase.UPLOADING)
                        .count(),
                all.stream().mapToLong(FileRecord::bytes).sum());
        return all;
    }

    private void add(FileRecord file) {
        files.put(file.key(), file.in(file.phase(), file.since()));
    }

    /** Adds the records that the leader has, and a damaged replica has left out. */
    private void addSkipped(FileStreams storage) {
        Set<String> skipped = new HashSet<>();
        storage.records().list(FileKey.PREFIX + ">", Freshness.ANY, skipped::add);
        files.keySet().forEach(key -> skipped.remove(key.text()));
        if (!skipped.isEmpty()) {
            storage.findAtLeader(List.copyOf(skipped)).forEach(this::add);
        }
    }

    void forget(FileRecord purged) {
        files.remove(purged.key(), purged);
    }

    /** Forgets the files whose deletion this node has missed, as in a long pause. */
    void forgetPurged(FileStreams storage) {
        if (files.isEmpty()) {
            return;
        }
        Set<String> stored = new HashSet<>();
        long listedThrough = storage.records().list(FileKey.PREFIX + ">", Freshness.ANY, stored::add);
        files.values()
                .removeIf(file -> file.revision() <= listedThrough
                        && !stored.contains(file.key().text()));
    }
}
