package io.unibus.streams.file;

import io.unibus.store.Store;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.keeper.Chore;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.PeriodicService;
import java.time.Duration;
import java.time.InstantSource;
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

    private final PeriodicService service;
    private final FileStreams storage;
    private final FileSweep sweep;
    private final FileCluster cluster;
    private final InstantSource clock;

    FileKeeper(
            Store store,
            FileStreams storage,
            FileIndex index,
            FileCluster cluster,
            KeeperServices keepers,
            InstantSource clock) {
        this.service = keepers.create("file", log);
        this.storage = storage.withLimit(REQUEST_LIMIT);
        this.sweep = new FileSweep(store, this.storage, index);
        this.cluster = cluster;
        this.clock = clock;
    }

    void start() {
        service.repeat(FILES, service.period(), this::keep);
    }

    void freeSoon() {
        service.wake(FILES, () -> sweep.free(Freshness.CONFIRMED, clock.instant()));
    }

    private void keep() {
        boolean hasFiles = storage.exists();
        if (hasFiles && cluster.leads().getAsBoolean()) {
            sweep.run(clock.instant());
            storage.raiseReplicas(cluster.replicas().getAsInt());
        } else if (hasFiles) {
            sweep.follow(clock.instant());
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
