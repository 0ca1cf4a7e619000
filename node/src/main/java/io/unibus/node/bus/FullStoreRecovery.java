package io.unibus.node.bus;

import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.LogListener;
import io.unibus.embeddednats.ServerTrouble;
import io.unibus.store.thread.DaemonWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Restarts the server of a single node once its full disk has space again. Without a restart, the server writes no more
 * to the streams that it could not write to. In a cluster, {@code bootstrap.health.WriteStallDetector} does this.
 * Thread-safe.
 */
final class FullStoreRecovery implements LogListener, AutoCloseable {
    private static final long MIN_FREE_BYTES = 64L << 20;
    private static final int PROBE_BYTES = 1 << 20;
    private static final long PERIOD_MILLIS = 10_000;
    /** The shortest time between two restarts, in case that they do not help. */
    private static final Duration MIN_PAUSE = Duration.ofMinutes(5);

    private final Path store;
    private final LongSupplier nanoTime;
    private final Consumer<String> restart;
    private final DaemonWorker worker = new DaemonWorker("full-store-recovery");
    private final AtomicBoolean waiting = new AtomicBoolean();
    private long restartedAt;

    /**
     * @param store the directory of the server's store
     * @param restart restarts the server, for the given reason
     */
    FullStoreRecovery(Path store, LongSupplier nanoTime, Consumer<String> restart) {
        this.store = store;
        this.nanoTime = nanoTime;
        this.restart = restart;
        this.restartedAt = nanoTime.getAsLong() - MIN_PAUSE.toNanos();
    }

    @Override
    public void said(LogLine line) {
        boolean isFull = ServerTrouble.of(line)
                .filter(trouble -> trouble.kind() == ServerTrouble.Kind.STORE_FULL)
                .isPresent();
        if (isFull && waiting.compareAndSet(false, true)) {
            worker.after(PERIOD_MILLIS, this::check);
        }
    }

    private void check() {
        long now = nanoTime.getAsLong();
        if (now - restartedAt < MIN_PAUSE.toNanos() || !hasSpace()) {
            worker.after(PERIOD_MILLIS, this::check);
            return;
        }
        restartedAt = now;
        waiting.set(false);
        restart.accept("the full disk of its store has space again");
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
        worker.end();
    }
}
