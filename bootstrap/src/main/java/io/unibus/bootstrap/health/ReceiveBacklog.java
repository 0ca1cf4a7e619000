package io.unibus.bootstrap.health;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.kv.ConnectionSource;
import java.time.Duration;

/**
 * Finds out whether this process reads more slowly than its server sends, as on an overloaded host. Every answer then
 * comes late, however fast the server gives it. Thread-safe.
 */
final class ReceiveBacklog {
    private static final Duration ECHO_LIMIT = Duration.ofMillis(500);

    private final ConnectionSource connections;

    ReceiveBacklog(ConnectionSource connections) {
        this.connections = connections;
    }

    /**
     * Returns whether a message to this process itself is late while others keep arriving. A server that sends nothing
     * has no backlog. Takes up to half a second; when interrupted, it returns with the flag set.
     */
    boolean exists() {
        try {
            return exists(connections.connection());
        } catch (StoreUnavailableException | IllegalStateException disconnected) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean exists(Connection connection) throws InterruptedException {
        long received = connection.getStatistics().getInMsgs();
        Subscription echo = connection.subscribe(connection.createInbox());
        try {
            connection.publish(echo.getSubject(), new byte[0]);
            return echo.nextMessage(ECHO_LIMIT) == null
                    && connection.getStatistics().getInMsgs() > received;
        } finally {
            echo.unsubscribe();
        }
    }
}
