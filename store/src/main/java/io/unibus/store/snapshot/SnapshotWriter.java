package io.unibus.store.snapshot;

import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes a snapshot: a line with the version, the records in order, their manifest, and the histories. Not thread-safe;
 * use it only once.
 */
final class SnapshotWriter {
    /**
     * The version of the file format. Readers refuse newer versions. Version 3 has no histories; version 2 also has no
     * deleted rooms; version 1 also has no links and no heads of chains.
     */
    static final int VERSION = 4;

    /** The version of a snapshot without histories, which unibus 0.1 reads too. */
    static final int VERSION_WITHOUT_HISTORIES = 3;

    /** The earliest version that can still be read. */
    static final int EARLIEST_VERSION = 1;

    static final String VERSION_FIELD = "unibus_snapshot";

    private final OutputStream out;
    private final ManifestBuilder manifestBuilder = new ManifestBuilder();

    SnapshotWriter(OutputStream out) {
        this.out = out;
    }

    SnapshotSummary write(SnapshotSource source, HistorySource histories, ProgressListener progress)
            throws IOException {
        boolean hasHistories = !histories.histories().isEmpty();
        writeLine(JsonWriter.object(
                json -> json.field(VERSION_FIELD, hasHistories ? VERSION : VERSION_WITHOUT_HISTORIES)));
        SnapshotSummary summary = new SnapshotSummary(
                writeRecords(source, progress),
                hasHistories ? new HistoryLineWriter(out).write(histories, progress) : HistoryManifest.EMPTY);
        out.flush();
        return summary;
    }

    private SnapshotManifest writeRecords(SnapshotSource source, ProgressListener progress) throws IOException {
        long total = source.count();
        long done = 0;
        try (SnapshotCursor cursor = source.all()) {
            for (var record = cursor.next(); record.isPresent(); record = cursor.next()) {
                byte[] line = record.get().line();
                manifestBuilder.add(record.get().section(), line);
                writeLine(line);
                progress.at(ProgressListener.Step.WRITE, ++done, total);
            }
        }
        SnapshotManifest manifest = manifestBuilder.manifest();
        writeLine(manifest.line());
        return manifest;
    }

    private void writeLine(byte[] line) throws IOException {
        out.write(line);
        out.write('\n');
    }
}
