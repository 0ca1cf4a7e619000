package io.unibus.cluster;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import java.io.IOException;

/** Asks the server of a node with {@code enforce} and TLS, whose peers make it reload its permissions at any time. */
public final class AccountRequests {
    public interface Request<T> {
        T send(Connection account) throws IOException, JetStreamApiException, InterruptedException;
    }

    private AccountRequests() {}

    /**
     * Sends a request on a connection of its own.
     *
     * @throws SetbackException also if a reload has refused the login, which it can do just after that has succeeded
     */
    public static <T> T send(Cluster cluster, ClusterNode node, String account, Request<T> request) {
        Connection connection = logIn(cluster, node, account);
        try {
            return request.send(connection);
        } catch (IOException
                | JetStreamApiException
                | IllegalStateException e) { // jnats throws the last while it reconnects
            throw new SetbackException("a request in the account " + account + " of " + node, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } finally {
            close(connection);
        }
    }

    private static Connection logIn(Cluster cluster, ClusterNode node, String account) {
        try {
            return ControlLogin.overTls(node.nats(), cluster.key(), node.trust().orElseThrow(), account);
        } catch (AssertionError e) {
            throw new SetbackException("a reload of the server may have met the login", e);
        }
    }

    private static void close(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
