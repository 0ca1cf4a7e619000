package io.unibus.cluster;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.RawHistory;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Peers with the client library, which store messages, call each other and work on jobs until they are told to stop. One
 * peer begins at the bus port of each node, and one more uses {@code /bus}. Closed by whoever made it.
 *
 * <p>A new kind of work is a {@link PeerTraffic}, listed in {@link #begin}.
 */
final class PeerWorkload implements AutoCloseable {
    /** The time within which work must succeed while a majority of the nodes is healthy. */
    static final Duration LIMIT = Duration.ofSeconds(90);

    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(24), 256L << 20));

    /** Is small enough to share a stream, which it does with {@code --history-streams 0}. */
    private static final RoomPolicy SHARED = KEPT.withHistory(new HistoryPolicy(Duration.ofHours(24), 64L << 20));

    private final Cluster cluster;
    private final List<Identity> identities;
    private final List<UnibusClient> clients = new ArrayList<>();
    private final List<PeerTraffic> kinds = new ArrayList<>();
    /** For each peer and kind, the {@link System#nanoTime} at which its latest success began. */
    private final Map<String, Long> successes = new ConcurrentSkipListMap<>();

    /** The address to which each peer has connected last. */
    private final Map<Integer, String> servers = new ConcurrentHashMap<>();

    private final Workers workers = new Workers();
    private volatile boolean stopped;

    PeerWorkload(Cluster cluster, Random random) {
        this.cluster = cluster;
        this.identities = Stream.generate(() -> Identity.generate(Randoms.secure(random)))
                .limit(cluster.size() + 1L)
                .toList();
    }

    /** Connects the peers to the cluster, which must be ready, and returns when each has done some work of each kind. */
    void begin() {
        for (ClusterNode node : cluster.nodes()) {
            clients.add(client(node, clients.size()).onlyNatsPort().connect());
        }
        clients.add(client(cluster.node(1), clients.size()).onlyWebSocket().connect());
        kinds.add(MessageTraffic.in(roomOfAll(KEPT)));
        kinds.add(MessageTraffic.in(sharedRoomOfAll()));
        kinds.add(CallTraffic.in(roomOfAll(RoomPolicy.DEFAULT)));
        kinds.add(JobTraffic.in(roomOfAll(KEPT)));
        kinds.add(QueueTraffic.in(roomOfAll(QueueTraffic.POLICY)));
        kinds.add(new FileTraffic(roomOfAll(RoomPolicy.DEFAULT)));
        for (PeerTraffic kind : kinds) {
            IntStream.range(0, clients.size()).forEach(peer -> beginWork(kind, peer));
        }
        awaitProgress("before any fault");
    }

    private UnibusClientBuilder client(ClusterNode node, int peer) {
        return UnibusClient.builder(node.url())
                .identity(identities.get(peer))
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        servers.put(peer, server);
                    }
                });
    }

    /** Returns the node to which a peer has connected last. The first peer is 0, and the last uses {@code /bus}. */
    ClusterNode nodeOf(int peer) {
        String host = URI.create(Objects.requireNonNull(servers.get(peer))).getHost();
        return cluster.nodes().stream()
                .filter(node -> node.url().getHost().equals(host))
                .findFirst()
                .orElseThrow();
    }

    /** Creates rooms until one is shared, since a new cluster first learns that all its nodes can share. */
    private List<BusRoom> sharedRoomOfAll() {
        return Await.value(
                "a shared history",
                LIMIT,
                () -> Optional.of(roomOfAll(SHARED))
                        .filter(room -> RawHistory.isShared(
                                clients.get(0).controlPlane(), room.get(0).id())));
    }

    /** Creates a room with all peers in it, and returns it as each of them has it. */
    private List<BusRoom> roomOfAll(RoomPolicy policy) {
        BusRoom room = clients.get(0).createRoom(Optional.empty(), policy);
        clients.stream().skip(1).forEach(guest -> room.invite(guest.endpoint()));
        return clients.stream().map(client -> client.room(room.id())).toList();
    }

    private void beginWork(PeerTraffic kind, int peer) {
        String name = kind.getClass().getSimpleName() + " " + kinds.indexOf(kind) + " of peer " + peer;
        successes.put(name, System.nanoTime());
        workers.begin(() -> {
            for (int number = 0; !stopped; number++) {
                long begin = System.nanoTime();
                try {
                    if (kind.attempt(peer, peer + "-" + number)) {
                        successes.put(name, begin);
                    }
                } catch (Exception e) {
                    throw new AssertionError(name + " failed at number " + number + ": " + e, e);
                }
                Await.pause(kind.pause());
            }
        });
    }

    /** Runs a fault with work that a congested link can carry. The usual work offers up to eight times its rate. */
    void withSmallWork(Runnable fault) {
        kinds.forEach(kind -> kind.setSmall(true));
        awaitProgress("with small work");
        fault.run();
        kinds.forEach(kind -> kind.setSmall(false));
    }

    /** Waits until each peer has completed work of each kind that it began after this call. */
    void awaitProgress(String when) {
        long now = System.nanoTime();
        for (String name : successes.keySet()) {
            Await.until(name + " to succeed " + when, LIMIT, () -> {
                workers.requireNoFailure();
                return successes.getOrDefault(name, now) - now > 0;
            });
        }
    }

    /** Stops the work, fails if a promise was broken, and returns the counts in words. */
    String stopAndJudge() {
        stopped = true;
        workers.awaitEnd(LIMIT);
        try (UnibusClient latecomer = client(cluster.node(cluster.size()), 0).connect()) {
            return kinds.stream().map(kind -> kind.judge(latecomer)).collect(Collectors.joining(", "));
        }
    }

    /** Closes the peers after {@link #stopAndJudge}, runs a restore into a new cluster, and fails if that lacks something. */
    void judgeAfter(Runnable restore) {
        clients.forEach(UnibusClient::close);
        restore.run();
        try (UnibusClient reader = client(cluster.node(cluster.size()), 0).connect()) {
            kinds.forEach(kind -> kind.judgeRestored(reader));
        }
    }

    @Override
    public void close() {
        stopped = true;
        workers.close();
        clients.forEach(UnibusClient::close);
    }
}
