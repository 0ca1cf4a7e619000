package io.unibus.node.bus.access;

import io.unibus.node.bus.system.ConnectionId;
import io.unibus.protocol.Endpoint;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The known connections of peers to all servers of the cluster. A connection is entered before its login is decided, so
 * that no change of access is missed. Thread-safe.
 */
final class PeerConnectionRegistry {
    /**
     * Limits the number of connections for those to other nodes. Higher than the number that the servers of a cluster
     * admit, so the excess can only be failing logins.
     */
    static final int MOST = 100_000;

    private final Map<ConnectionId, PeerConnection> connections = new HashMap<>();
    private final Map<Endpoint, Set<PeerConnection>> byEndpoint = new HashMap<>();

    /**
     * Adds a connection.
     *
     * @return false, without adding it, when there are too many and it is another node's; connections to this node are
     *     always added, so that failing logins elsewhere do not keep peers out here
     */
    synchronized boolean enter(PeerConnection connection) {
        if (!connection.isLocal() && connections.size() >= MOST) {
            return false;
        }
        remove(connection.id());
        connections.put(connection.id(), connection);
        byEndpoint
                .computeIfAbsent(connection.endpoint(), endpoint -> new HashSet<>())
                .add(connection);
        return true;
    }

    synchronized Optional<PeerConnection> find(ConnectionId id) {
        return Optional.ofNullable(connections.get(id));
    }

    /** Returns the connections to a server. */
    synchronized List<PeerConnection> to(String serverId) {
        return connections.values().stream()
                .filter(connection -> connection.id().serverId().equals(serverId))
                .toList();
    }

    /** Returns the ids of the servers that have connections. */
    synchronized Set<String> servers() {
        return connections.keySet().stream().map(ConnectionId::serverId).collect(Collectors.toSet());
    }

    /** Returns whether an endpoint has connections. */
    synchronized boolean has(Endpoint endpoint) {
        return byEndpoint.containsKey(endpoint);
    }

    /** Returns the connections of an endpoint. */
    synchronized List<PeerConnection> of(Endpoint endpoint) {
        return List.copyOf(byEndpoint.getOrDefault(endpoint, Set.of()));
    }

    /** Returns the endpoints that have connections. */
    synchronized Collection<Endpoint> endpoints() {
        return List.copyOf(byEndpoint.keySet());
    }

    /** Returns the number of established connections to a server. */
    synchronized long established(String serverId) {
        return to(serverId).stream().filter(PeerConnection::isEstablished).count();
    }

    synchronized void remove(ConnectionId id) {
        @Nullable PeerConnection removed = connections.remove(id);
        if (removed != null) {
            removeFromEndpoint(removed);
        }
    }

    synchronized void removeIf(Predicate<PeerConnection> condition) {
        connections.values().removeIf(connection -> {
            boolean removed = condition.test(connection);
            if (removed) {
                removeFromEndpoint(connection);
            }
            return removed;
        });
    }

    private void removeFromEndpoint(PeerConnection connection) {
        byEndpoint.computeIfPresent(connection.endpoint(), (endpoint, connections) -> {
            connections.remove(connection);
            return connections.isEmpty() ? null : connections;
        });
    }
}
