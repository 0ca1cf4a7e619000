package io.unibus.node.bus.peers;

import io.unibus.node.bus.login.AuthRequest;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.bus.system.OpenConnection;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.store.thread.DaemonWorker;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the peers of this node. The child knows which connections are open, but has one user name for all of them, so
 * this class remembers who has logged in on each. Thread-safe; closed by whoever created it.
 */
public final class LocalPeers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalPeers.class);

    /** The number of logins from which those of closed connections are looked for, and forgotten. */
    private static final int SWEEP_FROM = 1_000;

    /** Far longer than the child takes to list a connection that was admitted. */
    private static final long SWEEP_DELAY_MILLIS = 30_000;

    private final String node;
    private final ServerRequests servers;
    private final Supplier<Optional<String>> serverId;
    private final String account;
    private final boolean loginsAreProven;
    private final Map<ConnectionId, Login> logins = new ConcurrentHashMap<>();
    private final AtomicBoolean sweepIsDue = new AtomicBoolean();
    private final DaemonWorker sweeper = new DaemonWorker("bus-peer-sweeper");

    /**
     * @param serverId returns the id of the child; empty while it cannot be asked
     * @param account that of the peers
     * @param loginsAreProven whether the signature of each admitted client has been verified
     */
    public LocalPeers(
            String node,
            ServerRequests servers,
            Supplier<Optional<String>> serverId,
            String account,
            boolean loginsAreProven) {
        this.node = node;
        this.servers = servers;
        this.serverId = serverId;
        this.account = account;
        this.loginsAreProven = loginsAreProven;
    }

    String node() {
        return node;
    }

    /** Remembers a login. The repeated ones of a reload, which name nobody, change nothing. Never blocks. */
    public void admitted(AuthRequest request) {
        logins.putIfAbsent(request.connection(), new Login(request.withoutOptions()));
        if (logins.size() >= SWEEP_FROM && sweepIsDue.compareAndSet(false, true)) {
            Set<ConnectionId> known = new HashSet<>(logins.keySet());
            sweeper.after(SWEEP_DELAY_MILLIS, () -> forgetClosed(known));
        }
    }

    /** Forgets the logins that are missing in two lists: in one, a connection that closes can hide another. */
    private void forgetClosed(Set<ConnectionId> known) {
        try {
            Optional<List<OpenConnection>> first = open();
            Optional<List<OpenConnection>> second = open();
            if (first.isPresent() && second.isPresent()) {
                first.get().forEach(connection -> known.remove(connection.id()));
                second.get().forEach(connection -> known.remove(connection.id()));
                known.forEach(logins::remove);
            }
        } finally {
            sweepIsDue.set(false);
        }
    }

    /** Returns the number of peers for each way that has any; empty when the child does not answer. */
    public Optional<Map<String, Long>> countByWay() {
        return open().map(all -> all.stream()
                .filter(connection -> logins.containsKey(connection.id()))
                .collect(Collectors.groupingBy(LocalPeers::wayOf, Collectors.counting())));
    }

    /** Returns the endpoints that are connected; none when the child does not answer. */
    public Set<Endpoint> endpoints() {
        return list().stream()
                .flatMap(peers -> peers.values().stream())
                .flatMap(peer -> peer.endpoint().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the peers by the numbers of their connections; empty when the child does not answer. */
    Optional<NavigableMap<Long, ConnectedPeer>> list() {
        return open().map(all -> {
            NavigableMap<Long, ConnectedPeer> peers = new TreeMap<>();
            for (OpenConnection connection : all) {
                @Nullable Login login = logins.get(connection.id());
                if (login != null) {
                    peers.put(
                            connection.id().number(),
                            new ConnectedPeer(
                                    login.endpoint(),
                                    node,
                                    wayOf(connection),
                                    login.request.host(),
                                    connection.since().truncatedTo(ChronoUnit.MILLIS)));
                }
            }
            return peers;
        });
    }

    private static String wayOf(OpenConnection connection) {
        return connection.isWebSocket() ? ConnectedPeer.WEBSOCKET : ConnectedPeer.PORT;
    }

    private Optional<List<OpenConnection>> open() {
        try {
            Optional<String> server = serverId.get();
            return server.isEmpty() ? Optional.empty() : Optional.of(servers.openConnections(server.get(), account));
        } catch (ExecutionException | IllegalStateException e) {
            log.debug("nats-server does not list its connections: {}", e.getMessage());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        sweeper.end();
    }

    /** A login. A signature that was not needed for it is verified when it is first listed, so that logins stay quick. */
    private final class Login {
        private final AuthRequest request;
        private boolean isChecked;
        private Optional<Endpoint> proven = Optional.empty();

        Login(AuthRequest request) {
            this.request = request;
        }

        synchronized Optional<Endpoint> endpoint() {
            if (!isChecked) {
                isChecked = true;
                try {
                    proven = request.endpoint()
                            .filter(claimed -> loginsAreProven
                                    || request.findSignatureDenial(claimed).isEmpty());
                } catch (MalformedException e) {
                    log.debug("{} names a key that is no endpoint", request);
                }
            }
            return proven;
        }
    }
}
