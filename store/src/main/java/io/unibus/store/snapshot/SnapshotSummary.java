package io.unibus.store.snapshot;

/** The manifests of a whole snapshot. Two snapshots are equal if their summaries are equal. */
public record SnapshotSummary(SnapshotManifest records, HistoryManifest histories) {}
