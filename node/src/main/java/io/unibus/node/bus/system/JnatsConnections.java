package io.unibus.node.bus.system;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;

/**
 * Opens and closes connections on threads that may be interrupted. An interrupted close of jnats leaves its executors running, whose
 * threads keep Java alive, and a second close does not end them.
 */
final class JnatsConnections {
    private JnatsConnections() {}

    /** Connects with options that no other connection uses. */
    static Connection open(Options options) throws IOException, InterruptedException {
        try {
            return Nats.connect(options);
        } catch (InterruptedException e) { // in the close after a failed attempt
            endExecutors(options);
            throw e;
        }
    }

    static void close(Connection connection) {
        boolean isInterrupted = Thread.interrupted();
        try {
            connection.close();
        } catch (InterruptedException e) {
            isInterrupted = true;
            endExecutors(connection.getOptions());
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void endExecutors(Options options) {
        options.getConnectExecutor().shutdownNow();
        options.getExecutor().shutdownNow();
        options.getScheduledExecutor().shutdownNow();
    }
}
