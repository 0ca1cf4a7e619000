package io.unibus.node.file;

import io.unibus.node.host.DaemonWorker;
import io.unibus.node.jetstream.Freshness;
import io.unibus.node.jetstream.StreamUnavailableException;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the index of a node current, and frees the files that were deleted through it. On the node that leads, it also sweeps all
 * files and raises the replicas of their streams. Thread-safe; started once, closed by whoever started it.
 */
final class FileKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FileKeeper.class);
    private static final long PERIOD_MILLIS = 5_000;
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(9);

    /** Fewer failures in a row are usual during an election. */
    private static final int FAILURES_TO_WARN = 3;

    private final DaemonWorker worker = new DaemonWorker("file-keeper");
    private final AtomicBoolean isFreeingDue = new AtomicBoolean();
    private final FileStreams storage;
    private final FileSweep sweep;
    private final FileCluster cluster;
    private final InstantSource clock;

    // Only for the worker.
    private boolean hasFiles;
    private int failures;

    FileKeeper(Store store, FileStreams storage, FileIndex index, FileCluster cluster, InstantSource clock) {
        this.storage = storage.withLimit(REQUEST_LIMIT);
        this.sweep = new FileSweep(store, this.storage, index);
        this.cluster = cluster;
        this.clock = clock;
    }

    void start() {
        worker.execute(this::keepRepeatedly);
    }

    void freeSoon() {
        if (isFreeingDue.compareAndSet(false, true)) {
            worker.execute(() -> {
                isFreeingDue.set(false);
                attempt(() -> sweep.free(Freshness.CONFIRMED, clock.instant()));
            });
        }
    }

    private void keepRepeatedly() {
        try {
            attempt(this::keep);
        } finally {
            worker.after(PERIOD_MILLIS, this::keepRepeatedly);
        }
    }

    private void keep() {
        hasFiles = storage.exists();
        if (hasFiles && cluster.leads().getAsBoolean()) {
            sweep.run(clock.instant());
            storage.raiseReplicas(cluster.replicas().getAsInt());
        } else if (hasFiles) {
            sweep.follow(clock.instant());
        }
    }

    private void attempt(Runnable work) {
        try {
            work.run();
            if (failures >= FAILURES_TO_WARN) {
                log.info("the stored files can be checked again");
            }
            failures = 0;
        } catch (StreamUnavailableException | StoreException e) {
            if (hasFiles && ++failures == FAILURES_TO_WARN) {
                log.warn("the stored files cannot be checked now, trying again: {}", e.getMessage());
            } else {
                log.debug("the stored files were not checked: {}", e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        worker.end();
    }
}
