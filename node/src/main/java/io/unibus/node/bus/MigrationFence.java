package io.unibus.node.bus;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.unibus.node.bus.login.LoginGate;
import io.unibus.store.thread.PeriodicService;
import io.unibus.store.transfer.MigrationMarker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps peers off the bus of a single node during the last step of its migration, when a {@link PeerPause} asks for that,
 * and for good once the migration is complete. So the node gives no receipt for a message that the cluster lacks.
 * Thread-safe; closed by the bus.
 */
final class MigrationFence implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MigrationFence.class);
    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(1);

    private final Path database;
    private final LoginGate gate;
    private final PeerSweep sweep;
    private final PeriodicService worker = new PeriodicService("bus-migration-fence", log);
    private volatile Optional<Connection> control = Optional.empty();

    MigrationFence(Path database, LoginGate gate, PeerSweep sweep) {
        this.database = database;
        this.gate = gate;
        this.sweep = sweep;
    }

    /** Begins to watch for the end of a pause and of the migration. */
    void start() {
        worker.repeat("the migration", PERIOD, () -> PERIOD, this::watch);
    }

    /** Answers requests on a connection to the account {@code CONTROL}, until it is closed. */
    void serve(Connection connection) {
        control = Optional.of(connection);
        connection
                .createDispatcher(request -> worker.execute(() -> answer(connection, request)))
                .subscribe(PeerPause.REQUESTS);
    }

    private void answer(Connection connection, Message request) {
        String error = pause().orElse("");
        try {
            connection.publish(request.getReplyTo(), error.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalStateException e) {
            log.debug("a migration could not be answered any more: {}", e.getMessage());
        }
    }

    private Optional<String> pause() {
        if (gate.state() == LoginGate.State.OPEN) {
            log.info("a migration takes its last step: closing the connections of peers");
            gate.set(LoginGate.State.PAUSED);
        }
        return sweep.run();
    }

    private void watch() {
        // In this order: a command that completes the migration writes the marker before it leaves.
        boolean isAbandoned = gate.state() == LoginGate.State.PAUSED && isHolderGone();
        if (Files.exists(MigrationMarker.of(database))) {
            if (gate.state() != LoginGate.State.CLOSED) {
                log.warn("this node was migrated to a cluster and admits no peers any more: stop it");
                gate.set(LoginGate.State.CLOSED);
            }
        } else if (isAbandoned || gate.state() == LoginGate.State.CLOSED) {
            log.info("this node is not migrated: admitting peers again");
            gate.set(LoginGate.State.OPEN);
        }
        if (gate.state() != LoginGate.State.OPEN) {
            sweep.run().ifPresent(error -> log.debug("peers may still be connected: {}", error));
        }
    }

    /** Returns true only if the server says so: a command that is merely slow may still complete the migration. */
    private boolean isHolderGone() {
        try {
            control.orElseThrow()
                    .requestWithTimeout(PeerPause.HOLDER, new byte[0], PROBE_LIMIT)
                    .get(PROBE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            return false;
        } catch (ExecutionException e) {
            return PeerPause.isNoResponders(e);
        } catch (TimeoutException | IllegalStateException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
