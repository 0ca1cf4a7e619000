package io.unibus.bootstrap;

import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets only one of two servers dial while they reach each other and still get no route. Thread-safe; started once, closed by
 * whoever started it.
 *
 * <p>If both dial within half a round trip, each keeps the connection that the other closes as a duplicate. Both then wait equally
 * long, so on a slow link they repeat that for minutes. Therefore the server with the greater name stops dialing for some seconds.
 * At all other times both dial, so a firewall may let either one through.
 */
public final class RouteDialer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RouteDialer.class);

    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** A colliding route stands for up to one round trip, so one look at it proves nothing. */
    private static final int LOOKS_AT_LASTING_ROUTE = 3;

    /** The beginning of the pause in a cycle, which starts when the other server is first reached without a route. */
    private static final long PAUSE_BEGIN_MILLIS = 2_000;

    private static final long CYCLE_MILLIS = 18_000;

    /** Outlasts a collision that is under way and the next handshake, at round trips of 600 ms. */
    private static final long PAUSE_MILLIS = 6_000;

    private final String ownName;
    private final String cluster;
    private final List<Peer> peers;
    private final ServerMonitor servers;
    private final Function<PeerAddress, CompletableFuture<ProbeResult>> probes;
    private final Consumer<List<PeerAddress>> dial;
    private final TimeSource timing;
    private final PeriodicService service = new PeriodicService("route-dialer", log);

    // Used by the checks alone.
    private final Set<String> everConnected = new HashSet<>();

    /** Empty after a change that failed, and so may have been made or not. */
    private Optional<List<PeerAddress>> dialed;

    /**
     * Creates the dialer. Call {@link #start} to begin.
     *
     * @param cluster the name of the cluster
     * @param routes the addresses with which the server was started, which may include its own
     * @param dial makes the server dial only these addresses, or throws {@link IllegalStateException}
     */
    public RouteDialer(
            String ownName,
            String cluster,
            List<PeerAddress> routes,
            ServerMonitor servers,
            Function<PeerAddress, CompletableFuture<ProbeResult>> probes,
            Consumer<List<PeerAddress>> dial,
            TimeSource timing) {
        this.ownName = ownName;
        this.cluster = cluster;
        this.peers = routes.stream().map(Peer::new).toList();
        this.servers = servers;
        this.probes = probes;
        this.dial = dial;
        this.timing = timing;
        this.dialed = Optional.of(List.copyOf(routes));
    }

    public void start() {
        service.repeat("the dialing of routes", PERIOD, () -> PERIOD, this::check);
    }

    void check() {
        Optional<Set<String>> answer = servers.connectedPeers();
        if (answer.isEmpty()) {
            return;
        }
        Set<String> connected = answer.get();
        everConnected.addAll(connected);
        boolean seemsComplete = connected.size() >= peers.size() && connected.containsAll(everConnected);
        peers.forEach(peer -> peer.look(connected, seemsComplete));
        List<PeerAddress> wanted = peers.stream()
                .filter(peer -> !peer.isPaused)
                .map(peer -> peer.address)
                .toList();
        if (!dialed.equals(Optional.of(wanted))) {
            change(wanted);
        }
    }

    private void change(List<PeerAddress> wanted) {
        dialed = Optional.empty();
        try {
            dial.accept(wanted);
            dialed = Optional.of(wanted);
        } catch (IllegalStateException e) {
            log.debug("the routes cannot be changed now: {}", e.getMessage());
        }
    }

    /** One configured address, and what is known of the server there. */
    private final class Peer {
        private final PeerAddress address;
        private @Nullable CompletableFuture<ProbeResult> probe;

        /** Empty until a server of this cluster has greeted. */
        private String name = "";

        private OptionalLong apartSince = OptionalLong.empty();
        private int looksWithRoute;
        private boolean isPaused;

        Peer(PeerAddress address) {
            this.address = address;
        }

        /** @param seemsComplete whether no route seems to be missing, so that a probe for the name would be wasted */
        void look(Set<String> connected, boolean seemsComplete) {
            if (name.equals(ownName)) {
                return;
            }
            boolean hasRoute = name.isEmpty() ? seemsComplete : connected.contains(name);
            looksWithRoute = hasRoute ? Math.min(looksWithRoute + 1, LOOKS_AT_LASTING_ROUTE) : 0;
            if (looksWithRoute == LOOKS_AT_LASTING_ROUTE) {
                apartSince = OptionalLong.empty();
                probe = null;
            } else if (!hasRoute) {
                keepProbing(connected);
            }
            // A pause would close a route that stands when it begins.
            boolean pauses = isInPause() && (isPaused || !hasRoute);
            if (pauses && !isPaused) {
                log.info("{} answers, but has no route to this node: leaving the dialing to it for a moment", name);
            }
            isPaused = pauses;
        }

        private void keepProbing(Set<String> connected) {
            if (probe != null && probe.isDone()) {
                note(probe.join(), connected);
                probe = null;
            }
            if (probe == null && !name.equals(ownName) && !connected.contains(name)) {
                probe = probes.apply(address);
            }
        }

        private void note(ProbeResult result, Set<String> connected) {
            boolean isReached = result.status() == ProbeResult.Status.REACHABLE
                    && result.cluster().equals(cluster);
            name = isReached ? result.serverName() : name;
            apartSince = isReached && !name.equals(ownName) && !connected.contains(name)
                    ? OptionalLong.of(apartSince.orElseGet(timing.nanoTime()))
                    : OptionalLong.empty();
        }

        private boolean isInPause() {
            return ownName.compareTo(name) > 0
                    && apartSince.stream()
                            .map(since -> timing.millisSince(since) % CYCLE_MILLIS - PAUSE_BEGIN_MILLIS)
                            .anyMatch(paused -> paused >= 0 && paused < PAUSE_MILLIS);
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
