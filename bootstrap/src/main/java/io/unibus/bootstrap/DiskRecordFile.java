package io.unibus.bootstrap;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.internal.disk.DurableFiles;
import io.unibus.store.errors.StoreUnusableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.util.HexFormat;
import java.util.function.UnaryOperator;

/**
 * Reads and writes the file with the {@link DiskRecord} of a data directory. Updates are synced to disk. Thread-safe.
 */
public final class DiskRecordFile {
    private static final String NAME = "cluster.json";
    private static final int ID_BYTES = 16;

    private final Path file;
    private volatile DiskRecord record;

    private DiskRecordFile(Path file, DiskRecord record) {
        this.file = file;
        this.record = record;
    }

    /**
     * Reads the record, or creates one if there is none.
     *
     * @param hasStreams whether the directory contains buckets. If there is no record, these were created by
     *     unibus 0.0
     * @throws BootstrapException when the file cannot be read or written
     * @throws StoreUnusableException when a newer unibus has written it
     */
    public static DiskRecordFile open(Path dataDirectory, boolean hasStreams) {
        Path file = dataDirectory.resolve(NAME);
        try {
            if (Files.exists(file)) {
                JsonObject json = JsonObject.parse(Files.readAllBytes(file));
                DiskRecord.FORMAT.refusal(file.toString(), json).ifPresent(refusal -> {
                    throw new StoreUnusableException(refusal, null);
                });
                return new DiskRecordFile(file, DiskRecord.parse(json));
            }
            byte[] id = new byte[ID_BYTES];
            new SecureRandom().nextBytes(id);
            String disk = HexFormat.of().formatHex(id);
            DiskRecordFile made = new DiskRecordFile(file, DiskRecord.blank(disk));
            made.update(blank -> hasStreams ? DiskRecord.ofUnnamedCluster(disk) : blank);
            return made;
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw new BootstrapException(
                    file + ", which says to which cluster this data directory belongs, cannot be read: "
                            + e.getMessage() + ". Restore it from a backup of the directory",
                    e);
        }
    }

    /** Returns the current record, without waiting for an update on a slow disk. */
    public DiskRecord record() {
        return record;
    }

    /**
     * Replaces the record. The new record survives a power failure once this returns.
     *
     * @throws BootstrapException when the file cannot be written; the old record stays
     */
    public synchronized void update(UnaryOperator<DiskRecord> change) {
        DiskRecord next = change.apply(record);
        if (next.equals(record) && Files.exists(file)) {
            return;
        }
        try {
            DurableFiles.rewritePrivate(file, next.toJson());
        } catch (IOException e) {
            throw new BootstrapException(
                    file + " cannot be written: " + e + ". Make the data directory writable, and free space there", e);
        }
        record = next;
    }
}
