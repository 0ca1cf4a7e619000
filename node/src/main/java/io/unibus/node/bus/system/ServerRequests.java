package io.unibus.node.bus.system;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.unibus.store.nats.ServerJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends requests to the servers of the cluster, in the system account. Each is limited by {@link #LIMIT}, a reload by
 * {@link #RELOAD_LIMIT}. Thread-safe.
 *
 * <p>Source of the forms: the NATS documentation of system events and services.
 */
public final class ServerRequests {
    static final Duration LIMIT = Duration.ofSeconds(2);
    /** Limits a reload, in which the server repeats the callout for each connection in turn. */
    static final Duration RELOAD_LIMIT = Duration.ofSeconds(30);

    private static final int PAGE = 1024;
    /** Limits the size of a list of subscriptions, since clients choose the subjects. */
    private static final int MAX_BYTES = 4 << 20;

    private final Supplier<Optional<Connection>> system;
    private final Predicate<ConnectionId> isOwn;

    /**
     * @param system returns the present connection to the system account
     * @param isOwn tells the node's own connection among those of peers, which lists leave out
     */
    public ServerRequests(Supplier<Optional<Connection>> system, Predicate<ConnectionId> isOwn) {
        this.system = system;
        this.isOwn = isOwn;
    }

    /** Closes a connection. Completes with whether it existed; fails when the server does not answer. */
    public CompletableFuture<Boolean> kick(ConnectionId connection) {
        return request(connection.serverId(), "KICK", "{\"cid\":" + connection.number() + "}", LIMIT)
                .thenApply(answer -> !answer.has("error"));
    }

    /**
     * Makes a server reload its configuration and repeat the callout for each connection. Fails when the server
     * refuses.
     */
    public CompletableFuture<Void> reload(String serverId) {
        return request(serverId, "RELOAD", "", RELOAD_LIMIT).thenAccept(ServerRequests::requireNoError);
    }

    /**
     * Waits for a reload.
     *
     * @param change names what the server was to accept
     * @throws IllegalStateException when it has failed
     */
    public static void await(CompletableFuture<Void> reload, String change) {
        try {
            reload.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("nats-server did not accept " + change + ": " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Returns what a server has counted. Fails when it does not answer. */
    public CompletableFuture<ServerStatistics> statistics(String serverId) {
        return request(serverId, "VARZ", "", LIMIT).thenApply(ServerStatistics::of);
    }

    /** Returns the traffic of an account's clients with the server of this name. Fails when it does not answer. */
    public CompletableFuture<AccountTraffic> traffic(String serverName, String account) {
        String payload = "{\"server_name\":\"" + serverName + "\",\"exact_match\":true,\"include_unused\":true}";
        return requestMessage("$SYS.REQ.ACCOUNT." + account + ".STATZ", payload, LIMIT)
                .thenApply(ServerRequests::parse)
                .thenApply(answer -> {
                    requireNoError(answer);
                    return AccountTraffic.of(answer);
                });
    }

    /** Returns the traffic of one connection; none if it is gone. Fails when its server does not answer. */
    public CompletableFuture<AccountTraffic> traffic(ConnectionId connection) {
        return request(connection.serverId(), "CONNZ", "{\"cid\":" + connection.number() + "}", LIMIT)
                .thenApply(AccountTraffic::ofConnection);
    }

    /** Returns the client ids of the open connections of an account's users to a server. */
    public Set<Long> connections(String serverId, String account) throws ExecutionException, InterruptedException {
        return subscriptionCounts(serverId, account).keySet();
    }

    /**
     * Returns the number of subscriptions of each open connection of an account's users to a server, by client id.
     *
     * <p>The list is read page by page, and a connection that closes meanwhile can hide another one. Only a connection
     * that is missing in two lists in a row is certainly gone.
     *
     * @throws ExecutionException when the server does not answer
     */
    public Map<Long, Long> subscriptionCounts(String serverId, String account)
            throws ExecutionException, InterruptedException {
        Map<Long, Long> counts = new HashMap<>();
        forEachConnection(
                serverId,
                account,
                connection -> counts.put(connection.number("cid"), connection.number("subscriptions")));
        return counts;
    }

    /** Returns the open connections of an account's users to a server, as exactly as {@link #subscriptionCounts}. */
    public List<OpenConnection> openConnections(String serverId, String account)
            throws ExecutionException, InterruptedException {
        List<OpenConnection> open = new ArrayList<>();
        forEachConnection(serverId, account, connection -> open.add(OpenConnection.of(serverId, connection)));
        return open;
    }

    private void forEachConnection(String serverId, String account, Consumer<ServerJson> action)
            throws ExecutionException, InterruptedException {
        int offset = 0;
        long total;
        do {
            String payload =
                    "{\"acc\":\"" + account + "\",\"limit\":" + PAGE + ",\"offset\":" + offset + ",\"sort\":\"cid\"}";
            ServerJson answer = request(serverId, "CONNZ", payload, LIMIT).get();
            requireNoError(answer);
            ServerJson data = answer.object("data");
            data.objects("connections").stream()
                    .filter(entry -> !isOwn.test(new ConnectionId(serverId, entry.number("cid"))))
                    .forEach(action);
            total = data.number("total");
            offset += PAGE;
        } while (offset < total);
    }

    /**
     * Returns the subjects that a connection subscribes to; an empty list when it is gone, and nothing when the list is
     * larger than {@link #MAX_BYTES}.
     *
     * @throws ExecutionException when the server does not answer
     */
    public Optional<List<String>> subscriptions(ConnectionId connection)
            throws ExecutionException, InterruptedException {
        String payload = "{\"cid\":" + connection.number() + ",\"subscriptions\":true}";
        Message answer =
                requestMessage(connection.serverId(), "CONNZ", payload, LIMIT).get();
        if (answer.getData().length > MAX_BYTES) {
            return Optional.empty();
        }
        ServerJson json = parse(answer);
        requireNoError(json);
        return Optional.of(json.object("data").objects("connections").stream()
                .flatMap(one -> one.texts("subscriptions_list").stream())
                .toList());
    }

    private CompletableFuture<ServerJson> request(String serverId, String service, String payload, Duration limit) {
        return requestMessage(serverId, service, payload, limit).thenApply(ServerRequests::parse);
    }

    private CompletableFuture<Message> requestMessage(String serverId, String service, String payload, Duration limit) {
        return requestMessage("$SYS.REQ.SERVER." + serverId + "." + service, payload, limit);
    }

    private CompletableFuture<Message> requestMessage(String subject, String payload, Duration limit) {
        Optional<Connection> connection = system.get();
        if (connection.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the node is not logged in to the system account"));
        }
        try {
            return connection
                    .get()
                    .requestWithTimeout(subject, payload.getBytes(StandardCharsets.UTF_8), limit)
                    .orTimeout(
                            limit.toMillis(),
                            TimeUnit.MILLISECONDS); // jnats checks its own time-outs only periodically
        } catch (IllegalStateException e) { // not connected now
            return CompletableFuture.failedFuture(e);
        }
    }

    private static ServerJson parse(Message answer) {
        try {
            return ServerJson.parse(answer.getData());
        } catch (IOException e) {
            throw new IllegalStateException("a server's answer is not JSON", e);
        }
    }

    private static void requireNoError(ServerJson answer) {
        if (answer.has("error")) {
            throw new IllegalStateException("a server refused a request: " + answer.object("error"));
        }
    }
}
