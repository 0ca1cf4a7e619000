package io.unibus.node.cluster;

import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.node.config.NodeConfig;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lists the nodes of the bus with the URLs at which peers reach them: this node and, in a cluster, those with a recent
 * heartbeat. Thread-safe.
 */
public final class NodeDirectory {
    private final NodeConfig config;
    private final Supplier<String> busUrl;
    private final Supplier<Optional<String>> serverId;
    private final Optional<ClusterKeeper> cluster;
    private volatile String httpUrl;

    /**
     * @param busUrl returns the current URL of the own bus
     * @param serverId returns the current id of the own nats-server
     */
    public NodeDirectory(
            NodeConfig config,
            Supplier<String> busUrl,
            Supplier<Optional<String>> serverId,
            Optional<ClusterKeeper> cluster) {
        this.config = config;
        this.busUrl = busUrl;
        this.serverId = serverId;
        this.cluster = cluster;
        this.httpUrl = config.tls().httpScheme() + "://" + config.http();
    }

    /** Records the HTTP URL of this node and publishes it to the other nodes. */
    public void serves(String url) {
        httpUrl = url;
        cluster.ifPresent(keeper -> keeper.serves(PeerUrls.http(config, url), PeerUrls.nats(config, busUrl.get())));
    }

    /** Returns the nodes ordered by name. When another node claims this node's name, it is left out. */
    public BusNodes nodes() {
        List<URI> nats = urls(PeerUrls.nats(config, busUrl.get()));
        BusNode own = new BusNode(
                config.name(),
                URI.create(PeerUrls.http(config, httpUrl)),
                nats.get(0),
                nats.subList(1, nats.size()),
                serverId.get());
        List<BusNode> nodes = new ArrayList<>(List.of(own));
        cluster.map(ClusterKeeper::nodes).orElse(List.of()).stream()
                .filter(heartbeat -> !heartbeat.name().equals(own.name()))
                .map(NodeDirectory::node)
                .flatMap(Optional::stream)
                .forEach(nodes::add);
        nodes.sort(Comparator.comparing(BusNode::name));
        return new BusNodes(nodes);
    }

    /** Removes a node that is gone for good from the cluster, and returns its name. */
    public Outcome<String> remove(String name) {
        return cluster.filter(keeper -> config.cluster().isPresent())
                .map(keeper -> keeper.remove(name))
                .orElseGet(() -> Outcome.refused(
                        name.equals(config.name()) ? new Rejection.NodeAlive(name) : new Rejection.NodeNotFound(name)));
    }

    private static List<URI> urls(List<String> texts) {
        return texts.stream().map(URI::create).toList();
    }

    /** Converts a heartbeat. Returns nothing if its URLs are not valid. */
    private static Optional<BusNode> node(Heartbeat heartbeat) {
        try {
            return Optional.of(new BusNode(
                    heartbeat.name(),
                    URI.create(heartbeat.http()),
                    URI.create(heartbeat.nats()),
                    urls(heartbeat.otherNats()),
                    Optional.of(heartbeat.serverId()).filter(id -> !id.isEmpty())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
