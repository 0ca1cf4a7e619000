package io.unibus.node.snapshot;

import io.unibus.store.snapshot.SnapshotCursor;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import java.util.Optional;

/** The records of a store, with the name of its cluster. */
record NamedSource(SnapshotSource records, Optional<String> clusterName) implements SnapshotSource {
    @Override
    public long count() {
        return records.count();
    }

    @Override
    public SnapshotCursor from(SnapshotSection first) {
        return records.from(first);
    }

    @Override
    public Optional<String> damage() {
        return records.damage();
    }

    @Override
    public void close() {
        records.close();
    }
}
