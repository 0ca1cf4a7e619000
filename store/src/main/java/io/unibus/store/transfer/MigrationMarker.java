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
import java.util.Optional;

/**
 * The marker of a completed migration, in the file {@code <database>.migrated}. The content of the database now lives
 * in a cluster. No node starts with the database unless somebody moves the file away.
 *
 * @param at the time when the migration was complete
 * @param source the digest of the migrated control plane
 */
public record MigrationMarker(Instant at, String source) {
    private static final StoredFormat FORMAT = new StoredFormat("migration-marker", 1);

    /** Returns the path of the marker, whether or not it exists. */
    public static Path of(Path database) {
        return MigrationMarkers.migrated(database);
    }

    /** Returns the marker of a database, if there is one. */
    public static Optional<MigrationMarker> read(Path database) {
        Path file = of(database);
        try {
            JsonObject json = JsonObject.parse(Files.readAllBytes(file));
            FORMAT.refusal(file.toString(), json).ifPresent(refusal -> {
                throw new SnapshotException(refusal);
            });
            return Optional.of(new MigrationMarker(json.requiredInstant("at"), json.requiredString("source")));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | MalformedException e) {
            throw new SnapshotException(
                    file + " says that the database beside it was migrated, and cannot be read: " + e.getMessage()
                            + ". Move it away if the database was not migrated",
                    e);
        }
    }

    /** Writes the marker atomically, replacing an earlier one. The file is synced to disk when this returns. */
    void write(Path database) {
        Path file = of(database);
        byte[] content = JsonWriter.object(json -> {
            FORMAT.writeField(json);
            json.field("at", at);
            json.field("source", source);
        });
        try {
            DurableFiles.rewritePrivate(file, content);
        } catch (IOException e) {
            throw new SnapshotException(
                    "everything is in the cluster, but " + file
                            + ", which prevents a node from starting with the old database, cannot be written: "
                            + e + ". Make its directory writable and run this again",
                    e);
        }
    }
}
