package io.unibus.node.bus;

import io.unibus.node.bus.system.OpenConnection;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.protocol.RoomHint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Disconnects the peers of this node. Thread-safe. */
final class PeerSweep {
    /** Limits the lists of connections that one sweep reads. Two in a row must be empty, since one can miss some. */
    private static final int MAX_LISTS = 20;

    private final ServerRequests servers;
    private final Supplier<Optional<String>> serverId;

    /** @param serverId returns the id of the child, once the node can send it system requests */
    PeerSweep(ServerRequests servers, Supplier<Optional<String>> serverId) {
        this.servers = servers;
        this.serverId = serverId;
    }

    /** Closes the connections of all peers. Returns the reason if some may be left. */
    Optional<String> run() {
        return run(peer -> true);
    }

    /** Closes the connections of the clients that would not follow the advice to move. Returns the reason if some may be left. */
    Optional<String> runForPlainClients() {
        return run(peer -> !peer.name().equals(RoomHint.CLIENT_NAME));
    }

    private Optional<String> run(Predicate<OpenConnection> chosen) {
        Optional<String> server = serverId.get();
        if (server.isEmpty()) {
            return Optional.of("its nats-server is not ready");
        }
        try {
            int emptyInARow = 0;
            for (int lists = 0; lists < MAX_LISTS && emptyInARow < 2; lists++) {
                List<OpenConnection> peers = servers.openConnections(server.get(), BusAccounts.PEERS).stream()
                        .filter(chosen)
                        .toList();
                emptyInARow = peers.isEmpty() ? emptyInARow + 1 : 0;
                CompletableFuture.allOf(peers.stream()
                                .map(peer -> servers.kick(peer.id()))
                                .toArray(CompletableFuture<?>[]::new))
                        .get();
            }
            return emptyInARow < 2 ? Optional.of("some stay connected") : Optional.empty();
        } catch (ExecutionException | IllegalStateException e) {
            return Optional.of("its nats-server does not answer");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("it is stopping");
        }
    }
}
