package io.unibus.store.transfer;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.StoredFormat;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.sqlite.MigrationMarkers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;

/**
 * The journal of an unfinished migration, in the file {@code <database>.migrating}. It exists from before the first
 * write until the migration is complete. All runs in between belong to the same migration, and may replace records that
 * an earlier run wrote. They recognize these records by the name of the migration.
 *
 * @param name a unique secret name
 * @param begun the time when the first run began
 */
record MigrationJournal(String name, Instant begun) {
    private static final StoredFormat FORMAT = new StoredFormat("migration-journal", 1);

    static Optional<MigrationJournal> read(Path database) {
        Path file = MigrationMarkers.migrating(database);
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(file));
            FORMAT.refusal(file.toString(), json).ifPresent(refusal -> {
                throw new SnapshotException(refusal);
            });
            return Optional.of(new MigrationJournal(json.requiredString("migration"), json.requiredInstant("begun")));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | MalformedException e) {
            throw new SnapshotException(
                    file + ", which identifies the unfinished migration of the database beside it, cannot be read: "
                            + e.getMessage() + ". Make it readable, or move it away; without it, the"
                            + " migration accepts only a target without other records",
                    e);
        }
    }

    /** Creates the journal of a new migration. */
    static MigrationJournal create(Path database, Instant now) {
        MigrationJournal migration =
                new MigrationJournal(UUID.randomUUID().toString(), now.truncatedTo(ChronoUnit.MILLIS));
        Path file = MigrationMarkers.migrating(database);
        try {
            DurableFiles.rewritePrivate(file, migration.toJson());
        } catch (IOException e) {
            throw new SnapshotException(
                    "nothing was written to the cluster, because " + file
                            + ", which lets another run continue this one, cannot be written: " + e
                            + ". Make its directory writable and run this again",
                    e);
        }
        return migration;
    }

    /** Deletes the journal after the migration is complete. */
    static void remove(Path database) {
        Path file = MigrationMarkers.migrating(database);
        try {
            DurableFiles.delete(file);
        } catch (IOException e) {
            throw new SnapshotException("the migration is complete, but " + file + " cannot be removed: " + e, e);
        }
    }

    private byte[] toJson() {
        return JsonWriter.object(json -> {
            FORMAT.writeField(json);
            json.field("migration", name);
            json.field("begun", begun);
        });
    }
}
