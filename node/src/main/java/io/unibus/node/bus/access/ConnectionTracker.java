package io.unibus.node.bus.access;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.protocol.Endpoint;
import io.unibus.store.nats.ServerJson;
import io.unibus.store.thread.PeriodicService;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the registry of connections up to date from the servers' events. Since events can be lost, it also lists the
 * connections of each server periodically. A connection is removed only when its server does not know it. Thread-safe;
 * closed by {@link EnforcedAccess}.
 */
final class ConnectionTracker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ConnectionTracker.class);

    private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(20);
    /** The time after which a silent server is regarded as gone; a restarted one has another id. */
    private static final Duration SERVER_GONE_AFTER = Duration.ofMinutes(10);

    private final PeerConnectionRegistry registry;
    private final ServerRequests servers;
    private final Supplier<Optional<String>> ownServer;
    private final String account;
    private final LongSupplier nanoTime;
    private final Consumer<Endpoint> remoteEstablished;
    private final PeriodicService worker = new PeriodicService("bus-connections", log);
    /** The time of the latest event of each server, by server id. */
    private final Map<String, Long> lastHeard = new ConcurrentHashMap<>();

    private volatile boolean started;

    /**
     * @param ownServer the id of this node's server; empty while it is not running
     * @param account the account of the connections
     * @param remoteEstablished receives the endpoint of each connection that another node has admitted
     */
    ConnectionTracker(
            PeerConnectionRegistry registry,
            ServerRequests servers,
            Supplier<Optional<String>> ownServer,
            String account,
            LongSupplier nanoTime,
            Consumer<Endpoint> remoteEstablished) {
        this.registry = registry;
        this.servers = servers;
        this.ownServer = ownServer;
        this.account = account;
        this.nanoTime = nanoTime;
        this.remoteEstablished = remoteEstablished;
    }

    /** Begins to list the connections of the servers periodically. */
    void start() {
        started = true;
        worker.repeat("the connections", RECONCILE_INTERVAL, this::reconcileAll);
    }

    /** Subscribes to the events of connections, on a new login to the system account. */
    void follow(Connection system) {
        Dispatcher events = system.createDispatcher(this::handleEvent);
        events.subscribe("$SYS.ACCOUNT." + account + ".CONNECT");
        events.subscribe("$SYS.ACCOUNT." + account + ".DISCONNECT");
        events.subscribe("$SYS.SERVER.*.STATSZ");
        events.subscribe("$SYS.SERVER.*.SHUTDOWN");
    }

    /** Lists the connections of all servers at once, since events may have been lost while there was no login. */
    void catchUp() {
        if (started) {
            worker.execute(this::reconcileAll);
        }
    }

    private void handleEvent(Message event) {
        try {
            ServerJson json = ServerJson.parse(event.getData());
            String server = json.object("server").text("id");
            if (server.isEmpty()) {
                return;
            }
            lastHeard.put(server, nanoTime.getAsLong());
            ConnectionId id = new ConnectionId(server, json.object("client").number("id"));
            if (event.getSubject().endsWith(".CONNECT")) {
                registry.find(id).ifPresent(this::established);
            } else if (event.getSubject().endsWith(".DISCONNECT")) {
                registry.remove(id);
            } else if (event.getSubject().endsWith(".SHUTDOWN")) {
                registry.removeIf(connection -> connection.id().serverId().equals(server));
            }
        } catch (IOException e) {
            log.debug("an event of a server is not JSON");
        }
    }

    private void established(PeerConnection connection) {
        connection.establish();
        if (!connection.isLocal()) { // its permissions may be out of date
            remoteEstablished.accept(connection.endpoint());
        }
    }

    private void reconcileAll() {
        Optional<String> own = ownServer.get();
        long now = nanoTime.getAsLong();
        own.ifPresent(this::reconcileWith);
        for (String server : registry.servers()) {
            if (own.filter(server::equals).isPresent()) {
                continue;
            }
            boolean isSilent = now - lastHeard.computeIfAbsent(server, first -> now) > SERVER_GONE_AFTER.toNanos();
            if (!reconcileWith(server) && isSilent) {
                registry.removeIf(connection -> connection.id().serverId().equals(server));
                lastHeard.remove(server);
            }
        }
        ownServer
                .get()
                .ifPresent(id -> registry.removeIf(connection ->
                        connection.isLocal() && !connection.id().serverId().equals(id)));
    }

    /** Reconciles the registry with the connections that a server lists. Returns whether the server has answered. */
    private boolean reconcileWith(String server) {
        long asked = nanoTime.getAsLong();
        try {
            Set<Long> open = servers.connections(server, account);
            for (PeerConnection connection : registry.to(server)) {
                boolean isOpen = open.remove(connection.id().number());
                if (isOpen && !connection.isEstablished()) {
                    established(connection);
                } else if (isOpen) {
                    connection.establish();
                } else if (asked - connection.enteredAtNanos() > AllowlistLoginPolicy.HOLD_LIMIT.toNanos()
                        && connection.markMissing()) {
                    registry.remove(connection.id());
                }
            }
            if (ownServer.get().filter(server::equals).isPresent()) {
                open.stream().map(number -> new ConnectionId(server, number)).forEach(this::kickUnknown);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IllegalStateException e) {
            log.debug("the connections to {} cannot be listed now: {}", server, e.getMessage());
        }
        return false;
    }

    /**
     * Closes a connection to this node's server whose endpoint is unknown: no change of access could be applied to it.
     */
    private void kickUnknown(ConnectionId id) {
        if (registry.find(id).isEmpty()) {
            var unused = servers.kick(id)
                    .whenComplete((closed, failure) -> log.info(
                            "asked nats-server to close connection {}, whose endpoint is unknown; its client reconnects",
                            id.number()));
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
