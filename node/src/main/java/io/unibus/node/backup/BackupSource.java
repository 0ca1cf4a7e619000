package io.unibus.node.backup;

import io.unibus.store.snapshot.ProgressListener;
import java.io.IOException;
import java.io.OutputStream;

/** The writer of a running node's snapshots. */
@FunctionalInterface
public interface BackupSource {
    /**
     * Writes a snapshot with the histories that can be read to a stream, which stays open.
     *
     * @param progress may throw to end the work
     */
    void write(OutputStream out, ProgressListener progress) throws IOException;
}
