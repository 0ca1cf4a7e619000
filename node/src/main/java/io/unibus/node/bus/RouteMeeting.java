package io.unibus.node.bus;

import io.nats.client.Connection;
import io.unibus.bootstrap.JoinNegotiation;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.NatsServer;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.system.ControlConnection;
import io.unibus.node.bus.system.ServerRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A temporary server without JetStream that has routes to the other nodes, and this node's connections to it.
 * Thread-safe; closed by the caller of {@link BusChild#meet}, or with the bus.
 */
public final class RouteMeeting implements JoinNegotiation.Meeting, AutoCloseable {
    private final NatsServer server;
    private final ControlConnection login;
    private final ControlConnection system;
    private final String clusterName;
    private final ClusterTroubles troubles;
    private volatile boolean closed;

    RouteMeeting(NatsServer server, String clusterName, BusKeys user, BusKeys systemUser, ClusterTroubles troubles) {
        this.clusterName = clusterName;
        this.server = server;
        this.login = loginOf(server, user);
        this.system = loginOf(server, systemUser);
        this.troubles = troubles;
    }

    private static ControlConnection loginOf(NatsServer server, BusKeys user) {
        return new ControlConnection(
                () -> "nats://" + server.clientAddress(), Optional.empty(), user, connection -> {}, () -> {});
    }

    void open(Duration startLimit, Duration loginLimit) throws IOException, InterruptedException {
        server.start(startLimit);
        login.open(loginLimit);
        system.open(loginLimit);
    }

    /** Returns the connection to the account in which nodes send messages to each other. */
    @Override
    public Connection connection() {
        return connectionOf(login);
    }

    /** Returns the connection to the system account. */
    public Connection systemConnection() {
        return connectionOf(system);
    }

    private static Connection connectionOf(ControlConnection login) {
        return login.connection()
                .orElseThrow(() -> new IllegalStateException("the node is not logged in to its temporary server yet"));
    }

    /** Makes the server dial only these addresses; see {@link BusChild#dial}. */
    public void dial(List<HostPort> routes) {
        server.replaceRoutes(routes);
        ServerRequests.await(new ServerRequests(system::connection, own -> false).reload(serverId()), "its routes");
    }

    /** Returns the id of the server, which the other servers see. */
    @Override
    public String serverId() {
        return server.serverId().orElse("");
    }

    @Override
    public String clusterName() {
        return clusterName;
    }

    @Override
    public Map<String, String> callers() {
        return troubles.callers();
    }

    /** Returns mistakes in the configuration of the cluster that the server's log reveals, as sentences. */
    @Override
    public List<String> troubles() {
        return troubles.present();
    }

    @Override
    public boolean isOver() {
        return closed;
    }

    /** Stops the server. Idempotent. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        login.close();
        system.close();
        server.stop();
    }
}
