package io.unibus.node.bus.access;

import io.unibus.node.bus.system.ServerRequests;
import io.unibus.node.host.DaemonWorker;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants new permissions to live connections of this node by reloading the configuration of its server: the server then
 * repeats the callout for each connection, without closing those that are admitted. Thread-safe; closed by {@link
 * EnforcedAccess}.
 */
final class GrantReloader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrantReloader.class);

    /** The time in which grants are collected for one reload. */
    private static final Duration GATHER = Duration.ofMillis(150);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofMillis(200);

    private final ServerRequests servers;
    private final Supplier<Optional<String>> ownServer;
    private final BooleanSupplier answersLogins;
    private final LongSupplier nanoTime;
    private final DaemonWorker worker = new DaemonWorker("bus-reload");

    private boolean isDue;
    private Duration lastReload = Duration.ZERO;

    /** The time at which the last reload ended; empty during a reload, and before the first. */
    private OptionalLong idleSince = OptionalLong.empty();

    private boolean isFailing; // used by the worker only

    /**
     * @param ownServer the id of this node's server; empty while it is not running
     * @param answersLogins returns whether this node can answer the authorization callout; without that, a reload would
     *     close connections
     */
    GrantReloader(
            ServerRequests servers,
            Supplier<Optional<String>> ownServer,
            BooleanSupplier answersLogins,
            LongSupplier nanoTime) {
        this.servers = servers;
        this.ownServer = ownServer;
        this.answersLogins = answersLogins;
        this.nanoTime = nanoTime;
    }

    /** Requests a reload, which happens soon. */
    void request() {
        Duration pause;
        synchronized (this) {
            if (isDue) {
                return;
            }
            isDue = true;
            // New logins wait during a reload: leave them at least as much time between two.
            long now = nanoTime.getAsLong();
            Duration left = lastReload.minusNanos(now - idleSince.orElse(now));
            pause = left.compareTo(GATHER) > 0 ? left : GATHER;
        }
        worker.after(pause.toMillis(), this::reload);
    }

    private void reload() {
        synchronized (this) {
            isDue = false;
            idleSince = OptionalLong.empty();
        }
        Optional<String> server = ownServer.get().filter(id -> answersLogins.getAsBoolean());
        if (server.isEmpty()) {
            requestLater("nats-server is being started");
            return;
        }
        long begun = nanoTime.getAsLong();
        try {
            servers.reload(server.get()).get();
            isFailing = false;
            rememberDuration(Duration.ofNanos(nanoTime.getAsLong() - begun));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            requestLater(String.valueOf(e.getCause()));
        }
    }

    private synchronized void rememberDuration(Duration reload) {
        lastReload = reload.compareTo(LONGEST_PAUSE) < 0 ? reload : LONGEST_PAUSE;
        idleSince = OptionalLong.of(nanoTime.getAsLong());
    }

    private void requestLater(String reason) {
        if (!isFailing) {
            isFailing = true;
            log.info("new permissions could not be passed to nats-server yet, trying again: {}", reason);
        }
        worker.after(RETRY.toMillis(), this::request);
    }

    @Override
    public void close() {
        worker.end();
    }
}
