package io.unibus.store.snapshot;

/** A store that can import a snapshot. */
public interface SnapshotTarget {
    /**
     * Writes the missing records unchanged, with their epochs, times and sealed keys. Nothing is ever replaced or
     * deleted. If the target has records that differ from {@code source} or that {@code source} does not have, these
     * are reported as conflicts and nothing is written. What the target has revoked stays so, and is no conflict.
     *
     * @return the comparison of both sides before the import. Without conflicts, the missing records have been written
     */
    default Comparison importFrom(SnapshotSource source, ProgressListener progress) {
        return importFrom(source, progress, () -> {});
    }

    /**
     * Imports as above, after a step that must be done before the store's users can see the records.
     *
     * @param first runs if there is no conflict, even if no record is missing. If it throws, no record is written
     */
    Comparison importFrom(SnapshotSource source, ProgressListener progress, Runnable first);
}
