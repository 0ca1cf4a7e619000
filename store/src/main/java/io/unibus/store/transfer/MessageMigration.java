package io.unibus.store.transfer;

import io.unibus.store.snapshot.SnapshotSource;

/**
 * The steps of a {@link StoreMigration} that concern the bus. Histories are copied before the records of their rooms,
 * so that nobody writes to them in the cluster meanwhile. A step that throws leaves the migration incomplete.
 */
public interface MessageMigration {
    /** Migrates the records alone. */
    MessageMigration NONE = new MessageMigration() {
        @Override
        public void check(SnapshotSource rooms) {}

        @Override
        public void copy(SnapshotSource rooms) {}

        @Override
        public void stopPeers() {}

        @Override
        public void confirm(SnapshotSource rooms) {}
    };

    /** Finds out what {@link #copy} would do, and changes nothing. */
    void check(SnapshotSource rooms);

    /** Brings the histories of the rooms in the cluster to their present state in the source. */
    void copy(SnapshotSource rooms);

    /** Closes the connections of the source's peers, and admits none until the migration has ended. */
    void stopPeers();

    /** Makes sure that the cluster has all messages, and that the peers are still stopped. */
    void confirm(SnapshotSource rooms);
}
