package io.unibus.streams.file;

import io.unibus.store.Store;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.Chore;
import io.unibus.streams.keeper.ChoreRunner;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the index of a node current, and frees the files that were deleted through it. On the node that leads, it also sweeps all
 * files and raises the replicas of their streams. Thread-safe; started once, closed by whoever started it.
 */
final class FileKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FileKeeper.class);
    private static final Chore FILES = new Chore("the stored files", "checked");
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(9);

    private final ChoreRunner service;
    private final FileStreams storage;
    private final FileSweep sweep;
    private final FileCluster cluster;
    private final NodeClock clock;

    FileKeeper(
            Store store,
            FileStreams storage,
            FileIndex index,
            FileCluster cluster,
            KeeperServices keepers,
            NodeClock clock) {
        this.service = keepers.create("file", log);
        this.storage = storage.withLimit(REQUEST_LIMIT);
        this.sweep = new FileSweep(store, this.storage, index, keepers.nanoTime());
        this.cluster = cluster;
        this.clock = clock;
    }

    void start() {
        service.repeat(FILES, service.period(), this::keep);
    }

    void freeSoon() {
        service.wake(FILES, () -> sweep.free(Freshness.CONFIRMED, clock.earliest()));
    }

    private void keep() {
        boolean hasFiles = hasFiles();
        if (hasFiles && cluster.leads().getAsBoolean()) {
            storage.replaceLostChunks(cluster.replicas().getAsInt());
            sweep.run(clock.earliest());
            storage.raiseReplicas(cluster.replicas().getAsInt());
        } else if (hasFiles) {
            sweep.follow(clock.earliest());
        }
    }

    /** Returns false during an outage if no file was ever seen, since other keepers report the outage. */
    private boolean hasFiles() {
        try {
            return storage.exists();
        } catch (StreamUnavailableException e) {
            log.debug("it is not known whether files exist: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
