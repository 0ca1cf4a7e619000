package io.unibus.store.snapshot;

import io.unibus.protocol.JsonWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes a snapshot: a line with the version, the records in order, their manifest, and the histories. Not thread-safe;
 * use it only once.
 */
final class SnapshotWriter {
    /**
     * The version of the file format. Readers refuse newer versions. Version 6 has no rights or guests;
     * version 5 also has no queues, shards or files; version 4 also has no
     * invitations; version 3 also has no histories; version 2 also has no deleted rooms; version 1 also has no links and no
     * heads of chains.
     */
    static final int VERSION = 8;

    /** The version of a snapshot with rights, guests or flows, and without resized rooms. */
    static final int VERSION_WITHOUT_RESIZES = 7;

    /** The version of a snapshot without rights or guests, which unibus 0.3.0 reads too. */
    static final int VERSION_WITHOUT_LIMITS = 6;

    /** The version of a snapshot with invitations and without queues or files, which unibus 0.2.0 reads too. */
    static final int VERSION_WITHOUT_QUEUES = 5;

    /** The version of a snapshot with histories and without invitations. */
    static final int VERSION_WITHOUT_INVITATIONS = 4;

    /** The version of a snapshot with neither, which unibus 0.1 reads too. */
    static final int VERSION_WITHOUT_HISTORIES = 3;

    /** The earliest version that can still be read. */
    static final int EARLIEST_VERSION = 1;

    static final String VERSION_FIELD = "unibus_snapshot";

    /** An optional field beside the version. It needs no version of its own, since all readers ignore other fields there. */
    static final String CLUSTER_FIELD = "cluster_name";

    private final OutputStream out;
    private final ManifestBuilder manifestBuilder = new ManifestBuilder();

    SnapshotWriter(OutputStream out) {
        this.out = out;
    }

    SnapshotSummary write(SnapshotSource source, HistorySource histories, ProgressListener progress)
            throws IOException {
        int version = earliestVersionFor(source, histories);
        boolean hasHistories = version > VERSION_WITHOUT_HISTORIES;
        writeLine(JsonWriter.object(json -> {
            json.field(VERSION_FIELD, version);
            source.clusterName().ifPresent(name -> json.field(CLUSTER_FIELD, name));
        }));
        SnapshotManifest records = writeRecords(source, progress);
        SnapshotSummary summary = hasHistories
                ? new HistoryLineWriter(out).write(records, source.damage(), histories, progress)
                : new SnapshotSummary(records, HistoryManifest.EMPTY, List.of(), 0, 0);
        out.flush();
        return summary;
    }

    private static int earliestVersionFor(SnapshotSource source, HistorySource histories) {
        if (source.hasResizes()) {
            return VERSION;
        }
        if (source.hasLimits()) {
            return VERSION_WITHOUT_RESIZES;
        }
        if (source.hasQueues()
                || source.hasSharedHistories()
                || histories.files().count() > 0) {
            return VERSION_WITHOUT_LIMITS;
        }
        try (SnapshotCursor invitations = source.from(SnapshotSection.INVITATIONS)) {
            if (invitations.next().isPresent()) {
                return VERSION_WITHOUT_QUEUES;
            }
        }
        return histories.histories().isEmpty()
                        && histories.failures().isEmpty()
                        && source.damage().isEmpty()
                ? VERSION_WITHOUT_HISTORIES
                : VERSION_WITHOUT_INVITATIONS;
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
