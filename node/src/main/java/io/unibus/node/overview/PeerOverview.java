package io.unibus.node.overview;

import io.unibus.node.bus.NodeBus;
import io.unibus.node.bus.peers.ConnectedPeer;
import io.unibus.node.bus.peers.PeerRoster;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.errors.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.inject.Inject;
import javax.inject.Singleton;

/** Searches the peers that are connected to any node. Needs no quorum: without one, handles may be old or missing. Thread-safe. */
@Singleton
public final class PeerOverview {
    private static final Duration MAX_AGE = Duration.ofSeconds(3);
    private static final Comparator<NamedPeer> ORDER = Comparator.comparing(
                    (NamedPeer named) -> named.handle().isEmpty())
            .thenComparing(named -> named.handle().orElse(""), String.CASE_INSENSITIVE_ORDER)
            .thenComparing(named -> named.peer().since());

    private final NodeBus bus;
    private final Optional<ClusterKeeper> cluster;
    private final StoreIndex index;
    private final CachedReading<Peers> peers;

    /** Guarded by {@link #peers}, which reads for one caller at a time. */
    private Map<Endpoint, Handle> lastHandles = Map.of();

    private record Peers(List<Search.Entry<NamedPeer>> byHandle, List<String> silentNodes) {}

    private record NamedPeer(Optional<String> handle, ConnectedPeer peer) {
        Search.Entry<NamedPeer> entry() {
            String endpoint = peer.endpoint().map(Endpoint::nkey).orElse("");
            return Search.Entry.of(this, handle.orElse(""), endpoint, peer.node(), peer.way(), peer.address());
        }

        void writeFields(JsonWriter json) {
            handle.ifPresent(known -> json.field("handle", known));
            peer.writeFields(json);
        }
    }

    @Inject
    public PeerOverview(NodeBus bus, Optional<ClusterKeeper> cluster, StoreIndex index, LongSupplier nanoTime) {
        this.bus = bus;
        this.cluster = cluster;
        this.index = index;
        this.peers = new CachedReading<>(this::read, MAX_AGE, nanoTime);
    }

    /** Returns the fields of a page of peers. */
    public Consumer<JsonWriter> peers(Search search) {
        peers.changed(); // nobody reports the connections of other nodes
        Peers all = peers.get();
        Search.Page<NamedPeer> page = search.in(all.byHandle());
        return json -> {
            page.writeCounts(json);
            json.strings("silent_nodes", all.silentNodes());
            json.array("peers", page.values(), NamedPeer::writeFields);
        };
    }

    private Peers read() {
        PeerRoster.Listing listing = bus.roster().gather(nodes());
        Map<Endpoint, Handle> handles = listing.peers().isEmpty() ? Map.of() : handles();
        return new Peers(
                listing.peers().stream()
                        .map(peer ->
                                new NamedPeer(peer.endpoint().map(handles::get).map(Handle::value), peer))
                        .sorted(ORDER)
                        .map(NamedPeer::entry)
                        .toList(),
                listing.silentNodes());
    }

    private List<String> nodes() {
        List<String> names = new ArrayList<>();
        cluster.ifPresent(keeper -> {
            names.addAll(keeper.state().servers());
            names.addAll(keeper.state().absent());
            keeper.nodes().forEach(heartbeat -> names.add(heartbeat.name()));
        });
        return names;
    }

    private Map<Endpoint, Handle> handles() {
        try {
            lastHandles = index.users().handles();
        } catch (StoreException e) {
            // the last ones will do; /status says what is wrong
        }
        return lastHandles;
    }
}
