package io.unibus.node.restart;

import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.embeddednats.internal.ProcessCounters;
import io.unibus.node.bus.BusChild;
import io.unibus.node.bus.NodeBus;
import io.unibus.store.thread.PeriodicService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.inject.Inject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a useless server: one that is silent, or that has failed to write and so writes no more. It asks only this node's server,
 * which answers without a quorum. Closed by whoever started it.
 */
public final class ServerWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServerWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(3);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final long MIN_FREE_BYTES = 64L << 20;
    private static final int PROBE_BYTES = 1 << 20;

    private final BusChild child;
    private final Path store;
    private final StopKeeper stops;
    private final SystemAccountMonitor server;
    private final PeriodicService service = new PeriodicService("server-watch", log);

    @Inject
    ServerWatch(NodeBus bus, StopKeeper stops) {
        this.child = bus.child();
        this.store = child.storeGuard().store();
        this.stops = stops;
        this.server = new SystemAccountMonitor(child::systemConnectionOnDemand, NodeBus.CONTROL);
    }

    public void start() {
        service.repeat("the check of nats-server", PAUSE, () -> PAUSE, this::look);
    }

    private void look() {
        if (child.serverId().isEmpty()) {
            return;
        }
        StopKeeper.Observation observation = stops.observe();
        observation.report(StopCause.FAILED_WRITES, child.storeGuard().hasWriteFailed() && hasSpace());
        long loaded = loadedBytes();
        observation.report(
                StopCause.SILENCE, server.ownReport(ANSWER_LIMIT).isEmpty() && loadedBytes() - loaded < PROBE_BYTES);
    }

    /** Returns how much the server has read from disks. In a cluster it goes on loading its store after it has opened its ports. */
    private long loadedBytes() {
        return ProcessCounters.diskBytes(child.pid().orElse(0));
    }

    /** Returns whether files can grow. Free space alone does not show that: a quota may be used up, or the inodes. */
    private boolean hasSpace() {
        if (store.toFile().getUsableSpace() < MIN_FREE_BYTES) {
            return false;
        }
        try {
            Path probe = Files.createTempFile(store, "space", ".tmp");
            try {
                Files.write(probe, new byte[PROBE_BYTES]);
            } finally {
                Files.delete(probe);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
