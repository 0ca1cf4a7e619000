package io.unibus.node.bus.peers;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.store.errors.StoreUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers the peers of all nodes, and tells other nodes the peers of this one, in the account that only nodes use.
 * Thread-safe.
 *
 * <p>A request is {@code {"after": N}}, with 0 for the first page. Its answer has {@code peers}, and in {@code next} the
 * {@code after} of the next page if there is one. A node that cannot list its peers does not answer.
 */
public final class PeerRoster {
    private static final Logger log = LoggerFactory.getLogger(PeerRoster.class);
    private static final Duration PAGE_LIMIT = Duration.ofSeconds(2);

    /** Keeps a page well below the 1 MiB of a message. */
    private static final int PAGE = 2_000;

    private final LocalPeers local;
    private final Supplier<Connection> control;

    /** The list from which the last first page was taken, for the pages after it. */
    private volatile Optional<NavigableMap<Long, ConnectedPeer>> served = Optional.empty();

    /** @param silentNodes the nodes that did not answer, whose peers are missing, ordered by name */
    public record Listing(List<ConnectedPeer> peers, List<String> silentNodes) {}

    /** @param control returns the present connection to the account of the nodes */
    public PeerRoster(LocalPeers local, Supplier<Connection> control) {
        this.local = local;
        this.control = control;
    }

    public LocalPeers local() {
        return local;
    }

    /** Answers other nodes on a thread of the connection, until the connection is closed. */
    public void serve(Connection connection) {
        connection.createDispatcher(request -> answer(connection, request)).subscribe(subjectOf(local.node()));
    }

    private void answer(Connection connection, Message request) {
        try {
            long after = JsonObject.parseAnswer(request.getData()).requiredLong("after");
            if (after == 0) {
                served = local.list();
            }
            served.ifPresent(peers -> connection.publish(request.getReplyTo(), pageOf(peers.tailMap(after, false))));
        } catch (MalformedException | IllegalStateException e) {
            log.debug("a request for the peers of this node was not answered: {}", e.getMessage());
        }
    }

    private static byte[] pageOf(NavigableMap<Long, ConnectedPeer> rest) {
        List<Map.Entry<Long, ConnectedPeer>> page =
                rest.entrySet().stream().limit(PAGE).toList();
        return JsonWriter.object(json -> {
            json.array("peers", page, (entry, fields) -> entry.getValue().writeFields(fields));
            if (page.size() == PAGE) {
                json.field("next", page.get(PAGE - 1).getKey());
            }
        });
    }

    /** Returns the peers of this node and of the named ones. Nodes that are down delay it by 2 s, all together. */
    public Listing gather(Collection<String> nodes) {
        Map<String, CompletableFuture<Message>> firstPages = new TreeMap<>();
        nodes.stream()
                .distinct()
                .filter(node -> !node.equals(local.node()))
                .forEach(node -> firstPages.put(node, ask(node, 0)));
        List<ConnectedPeer> peers = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        local.list().ifPresentOrElse(own -> peers.addAll(own.values()), () -> silent.add(local.node()));
        firstPages.forEach((node, first) -> read(node, first).ifPresentOrElse(peers::addAll, () -> silent.add(node)));
        return new Listing(List.copyOf(peers), silent.stream().sorted().toList());
    }

    private Optional<List<ConnectedPeer>> read(String node, CompletableFuture<Message> first) {
        List<ConnectedPeer> peers = new ArrayList<>();
        try {
            Optional<CompletableFuture<Message>> asked = Optional.of(first);
            while (asked.isPresent()) {
                JsonObject page = JsonObject.parseAnswer(asked.get().get().getData());
                page.objects("peers").forEach(peer -> peers.add(ConnectedPeer.fromJson(peer)));
                asked = page.number("next").map(after -> ask(node, after));
            }
            return Optional.of(peers);
        } catch (ExecutionException | CancellationException | MalformedException e) { // cancelled: nobody listens
            log.debug("node {} does not list its peers: {}", node, e.toString());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private CompletableFuture<Message> ask(String node, long after) {
        try {
            return control.get()
                    .requestWithTimeout(
                            subjectOf(node), JsonWriter.object(json -> json.field("after", after)), PAGE_LIMIT)
                    .orTimeout(PAGE_LIMIT.toMillis(), TimeUnit.MILLISECONDS); // jnats checks only periodically
        } catch (IllegalStateException | StoreUnavailableException e) { // not connected now
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the subject on which a node answers. Its name is encoded, since it may have dots. */
    private static String subjectOf(String node) {
        return "unibus.peers." + HexFormat.of().formatHex(node.getBytes(StandardCharsets.UTF_8));
    }
}
