package io.unibus.streams.file;

import io.unibus.streams.history.queue.StoredManifest;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the held files that their queues no longer need. Any doubt keeps a file, and its grace begins anew. Not thread-safe. */
final class HeldFileSweep {
    /** Gives slow readers time, and members the time to answer a false checkpoint with the right one. Tests shorten it. */
    static final Duration GRACE = Duration.ofMillis(
            Long.getLong("unibus.files.grace-millis", Duration.ofMinutes(5).toMillis()));

    /** After this time, a sender that has not attached its file is taken to have died. */
    private static final Duration ATTACH_AFTER = GRACE.multipliedBy(12);

    private static final Logger log = LoggerFactory.getLogger(HeldFileSweep.class);

    private final FileStreams storage;
    private final BooleanSupplier isExporting;

    /** A record includes its revision, so any change of a file ends its entry. */
    private final Map<FileRecord, Instant> unneededSince = new HashMap<>();

    HeldFileSweep(FileStreams storage, BooleanSupplier isExporting) {
        this.isExporting = isExporting;
        this.storage = storage;
    }

    /** @param held the complete held files of all queues */
    void run(List<FileRecord> held, Instant now) {
        Set<FileRecord> unneeded = new HashSet<>();
        held.stream().collect(Collectors.groupingBy(file -> file.key().room())).forEach((room, files) -> {
            try {
                unneeded.addAll(sweep(storage.queue(room), files, now));
            } catch (StreamUnavailableException e) { // the keeper of queues warns
                log.debug("the files of queue {} are kept: {}", room, e.getMessage());
            }
        });
        unneededSince.keySet().retainAll(unneeded);
        unneeded.forEach(file -> unneededSince.putIfAbsent(file, now));
    }

    /** Returns the files that are not needed now. */
    private Collection<FileRecord> sweep(QueueStream queue, List<FileRecord> files, Instant now) {
        QueueCatalog catalog = queue.catalog();
        long head = queue.log().range().last();
        if (head < catalog.newest()) { // an import is writing the log
            return List.of();
        }
        Map<String, FileRecord> unneeded = new HashMap<>();
        for (FileRecord file : files) {
            if (file.attached() == 0 && file.isOlderThan(ATTACH_AFTER, now)) {
                storage.find(file.key(), Freshness.ANY)
                        .filter(whole -> whole.revision() == file.revision())
                        .ifPresent(whole -> storage.replace(whole.attachedAt(Math.max(1, head))));
            } else if (file.attached() > 0 && file.attached() <= catalog.newest()) {
                unneeded.put(file.key().id().hex(), file);
            }
        }
        if (!unneeded.isEmpty()) {
            StoredManifest.newest(catalog, queue).forEach(manifest -> manifest.read(pin -> {}, unneeded::remove));
        }
        List<FileRecord> due = unneeded.values().stream()
                .filter(file ->
                        !unneededSince.getOrDefault(file, now).plus(GRACE).isAfter(now))
                .toList();
        if (!due.isEmpty() && !isExporting.getAsBoolean()) {
            due.forEach(file -> storage.replace(file.in(FileRecord.Phase.DELETED, now)));
        }
        return unneeded.values();
    }
}
