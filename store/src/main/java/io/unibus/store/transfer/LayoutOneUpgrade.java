package io.unibus.store.transfer;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.records.Bucket;
import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotSource;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the records of layout 1 in their buckets: makes a backup, writes what {@link LayoutOneConversion} says, and compares
 * the result with the backup. Each write is a compare-and-set whose value is the same on every node, so any node may
 * continue an interrupted upgrade, and two may run at once. A journal entry in the buckets holds them all to the records
 * that the first one found. Use an instance in one thread.
 */
final class LayoutOneUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(LayoutOneUpgrade.class);
    private static final String JOURNAL_KEY = "_upgrade";
    private static final String BACKUP_PREFIX = "before-upgrade-";
    private static final int DIGITS_IN_NAME = 12;
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

    private final KvSnapshotTarget buckets;
    private final BucketWriter writer;
    private final BucketReader reader;
    private final Path directory;

    /** @param directory the directory for the backup, which no other process writes into */
    LayoutOneUpgrade(KvSnapshotTarget buckets, BucketWriter writer, BucketReader reader, Path directory) {
        this.buckets = buckets;
        this.writer = writer;
        this.reader = reader;
        this.directory = directory;
    }

    /** The state that the upgrade began with: the digest of the records, and the backup on the node that began it. */
    private record Journal(String digest, String backup) {
        static Journal fromJson(byte[] bytes) {
            JsonObject json = JsonObject.parse(bytes);
            return new Journal(json.requiredString("digest"), json.requiredString("backup"));
        }

        byte[] toJson() {
            return JsonWriter.object(json -> {
                json.field("digest", digest);
                json.field("backup", backup);
            });
        }
    }

    void run() {
        Path path;
        SnapshotFile backup;
        try (SnapshotRows rows = buckets.rowsOfLayoutOne()) {
            LayoutOneConversion conversion = new LayoutOneConversion(rows);
            Optional<Journal> journal =
                    journalEntry().filter(entry -> !entry.deleted()).map(entry -> Journal.fromJson(entry.value()));
            if (!hasWork(conversion) && journal.isEmpty()) {
                return;
            }
            try (SnapshotSource source = buckets.sourceOfLayoutOne()) {
                String digest = SnapshotManifest.of(source, ProgressListener.NONE, ProgressListener.Step.CHECK_SOURCE)
                        .digest();
                // Until a room is converted, unibus 0.0 may have been started again, and may have changed records.
                if (journal.isPresent() && !journal.get().digest().equals(digest) && conversion.hasConvertedRoom()) {
                    throw differs(
                            "are not those that it began with", journal.get().backup());
                }
                path = directory.resolve(BACKUP_PREFIX + digest.substring(0, DIGITS_IN_NAME) + ".unibus");
                backup = backUp(source, path);
                if (journal.filter(begun -> begun.digest().equals(digest)).isEmpty()) {
                    putJournal(Optional.of(new Journal(digest, path.toString())));
                }
            }
            LOG.info("upgrading the {} records in the buckets; their backup is {}", backup.count(), path);
            convert(conversion, rows);
        }
        requireEqual(backup, path);
        putJournal(Optional.empty());
        LOG.info("the upgraded buckets have the {} records of the backup", backup.count());
    }

    /** Computes all writes once, so that a record that cannot be converted is found before anything is written. */
    private static boolean hasWork(LayoutOneConversion conversion) {
        AtomicBoolean any = new AtomicBoolean();
        conversion.forEach(write -> any.set(true));
        return any.get();
    }

    /** Writes the backup unless an interrupted upgrade has, and verifies it. */
    private SnapshotFile backUp(SnapshotSource source, Path path) {
        try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(directory, BACKUP_PREFIX + "*.tmp")) {
            for (Path file : unfinished) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new SnapshotException("the backup cannot be written to " + directory + ": " + e, e);
        }
        if (!Files.exists(path)) {
            SnapshotFile.write(path, SnapshotFile.Coding.PLAIN, source, ProgressListener.NONE);
        }
        return SnapshotFile.open(path, SnapshotFile.Coding.PLAIN, ProgressListener.NONE);
    }

    private void convert(LayoutOneConversion conversion, SnapshotRows rows) {
        ImportWrites writes = new ImportWrites(writer, reader, rows, 1); // these buckets take no batches yet
        Consumer<LayoutOneConversion.Rewrite> send = write -> write.value()
                .ifPresentOrElse(
                        value -> writes.put(write.bucket(), write.key(), write.place(), value),
                        () -> writes.delete(write.bucket(), write.key(), write.place()));
        try {
            conversion.prepare(send);
            writes.awaitAll();
            conversion.convertRooms(send);
            writes.awaitAll();
        } finally {
            writes.awaitInFlight();
        }
    }

    private void requireEqual(SnapshotSource backup, Path path) {
        try (SnapshotSource now = buckets.source()) {
            Comparison after = Comparison.between(backup, now, ProgressListener.NONE);
            if (!after.isEqual()) {
                throw differs(
                        "differ from the backup: " + after.missing() + " are missing, " + after.differing()
                                + " are changed and " + after.extra() + " are new",
                        path.toString());
            }
        }
    }

    private static StoreUnusableException differs(String how, String backup) {
        return new StoreUnusableException(
                "the upgrade of the buckets has stopped, because their records " + how + ". To do: start the nodes with"
                        + " empty data directories, and import the backup " + backup
                        + " of the node that began the upgrade with `unibus snapshot import`",
                null);
    }

    private Optional<BucketEntry> journalEntry() {
        return reader.readLeader(Bucket.USERS, JOURNAL_KEY);
    }

    /** Writes the journal, or deletes it if it is empty. */
    private void putJournal(Optional<Journal> journal) {
        Precondition unchanged =
                new Precondition.KeyAt(journalEntry().map(BucketEntry::revision).orElse(0L));
        BatchPut put = journal.map(begun -> new BatchPut(JOURNAL_KEY, begun.toJson(), unchanged))
                .orElseGet(() -> BatchPut.removal(JOURNAL_KEY, unchanged));
        if (BucketWriter.await(writer.putAll(Bucket.USERS, List.of(put)), WRITE_TIMEOUT)
                .isEmpty()) {
            throw new StoreUnavailableException("another node upgrades the buckets at this moment", null);
        }
    }
}
