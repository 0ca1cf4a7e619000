package io.unibus.streams.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.store.kv.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The records that were read within the last second, so that a transfer does not read its record for each chunk. Thread-safe. */
final class RecentRecords {
    private static final Duration LIFETIME = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<FileKey, FileRecord> records = new HashMap<>();

    @GuardedBy("this")
    private Deadline end;

    RecentRecords(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.end = Deadline.in(LIFETIME, nanoTime);
    }

    synchronized Optional<FileRecord> find(FileKey key) {
        return Optional.ofNullable(unexpired().get(key));
    }

    synchronized void add(FileRecord file) {
        unexpired().put(file.key(), file);
    }

    synchronized void forget(FileKey key) {
        records.remove(key);
    }

    @GuardedBy("this")
    private Map<FileKey, FileRecord> unexpired() {
        if (end.hasPassed()) {
            records.clear();
            end = Deadline.in(LIFETIME, nanoTime);
        }
        return records;
    }
}
