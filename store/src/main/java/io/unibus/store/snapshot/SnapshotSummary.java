package io.unibus.store.snapshot;

import java.util.List;

/**
 * The manifests of a snapshot, and what an import of it will lack.
 *
 * @param failures the histories and records that could not be read; a snapshot with any is partial
 * @param oversized the number of {@linkplain SnapshotMessage#isOversized oversized} messages in the file, which no import restores
 * @param files the number of stored files with all their chunks
 */
public record SnapshotSummary(
        SnapshotManifest records,
        HistoryManifest histories,
        List<HistoryFailure> failures,
        long oversized,
        long files) {
    public SnapshotSummary {
        failures = List.copyOf(failures);
    }

    /** Returns whether both snapshots have the same lines. */
    public boolean hasSameContentAs(SnapshotSummary other) {
        return records.equals(other.records) && histories.equals(other.histories);
    }
}
