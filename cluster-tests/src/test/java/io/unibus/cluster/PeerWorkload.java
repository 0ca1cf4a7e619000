package io.unibus.cluster;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.RawHistory;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Peers with the client library, which do work of every kind until they are told to stop. They are no admins.
 * Two use the bus port and two {@code /bus}, and one of each two has a state directory. Closed by whoever made it.
 *
 * <p>A new kind of work is a {@link PeerTraffic}, listed in {@link #prepare}.
 */
public final class PeerWorkload implements AutoCloseable {
    /** The time within which work must succeed on slow or congested links, and so the limit of each wait within a piece of work. */
    public static final Duration LIMIT = Duration.ofSeconds(150);

    /** The time within which work must succeed during other faults, while a majority of the nodes is healthy. */
    private static final Duration PROGRESS_LIMIT = TierLimit.ofSeconds(90);

    public static final int PEERS = 4;

    /** The first of the peers that use {@code /bus}. */
    public static final int FIRST_ON_WEBSOCKET = 2;

    /** Is too large to share a stream. */
    public static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(24), 256L << 20));

    /** Is small enough to share a stream, which it does with {@code --history-streams 0}. */
    public static final RoomPolicy SHARED = KEPT.withHistory(new HistoryPolicy(Duration.ofHours(24), 64L << 20));

    private final Cluster cluster;
    private final Identity admin;
    private final List<Identity> identities;
    private final List<UnibusClient> clients = new ArrayList<>();
    private final List<BusRoom> queues = new ArrayList<>();
    private final Path state;
    private final Map<String, PeerTraffic> kinds = new LinkedHashMap<>();
    /** For each kind, the loops of all peers. */
    private final List<List<TrafficLoop>> loops = new ArrayList<>();

    /** The address to which each peer has connected last. */
    private final Map<Integer, String> servers = new ConcurrentHashMap<>();

    private final Workers workers = new Workers();
    private volatile boolean stopped;

    /** @param state a directory for what the peers store */
    public PeerWorkload(Cluster cluster, Path state, Random random) {
        this.cluster = cluster;
        this.state = state;
        this.admin = Identity.generate(Randoms.secure(random));
        this.identities = Stream.generate(() -> Identity.generate(Randoms.secure(random)))
                .limit(PEERS)
                .toList();
    }

    /** Returns the options of a cluster for this work. */
    public static Cluster.Builder aCluster(Scenario scenario) {
        return scenario.aCluster().secured().withQuickChecks().with("--history-streams", "0");
    }

    /**
     * Admits and connects the peers, and creates their rooms. The cluster must be ready.
     *
     * @param queueLogs how many times the jobs must have filled the log of their queue in the end
     */
    public void prepare(int queueLogs) throws IOException {
        Files.createDirectories(state);
        cluster.addAdmin(admin.endpoint());
        cluster.addMembers(admin, identities);
        IntStream.range(0, PEERS).forEach(peer -> clients.add(connect(peer)));
        kinds.put("messages", MessageTraffic.in(roomOf(clients, KEPT)));
        kinds.put("shared messages", MessageTraffic.in(sharedRoomOfAll()));
        kinds.put("calls", CallTraffic.in(roomOf(clients, RoomPolicy.DEFAULT)));
        kinds.put("jobs", QueueTraffic.in(queueOfAll(), queueLogs));
        kinds.put("files", new FileTraffic(roomOf(clients, RoomPolicy.DEFAULT)));
        kinds.put("connections", PortTraffic.in(roomOf(clients, RoomPolicy.DEFAULT), state.resolve("listeners")));
        kinds.put("task rooms", new TaskRoomTraffic(clients));
        kinds.put("flows", FlowTraffic.in(queueOfAll()));
    }

    private List<BusRoom> queueOfAll() {
        List<BusRoom> rooms = roomOf(clients, QueueTraffic.POLICY);
        queues.add(rooms.get(0));
        return rooms;
    }

    /** Lets the first peer resize the queues all along. Call it after {@link #prepare}, and only if no node is older. */
    public void addResizes() {
        kinds.put("resizes", new ResizeTraffic(queues.get(0), queues.get(1)));
    }

    /** Sets the peers to work, and returns when each has done some work of each kind. */
    public void begin() {
        // One kind after the other: dozens of TLS handshakes at once time out in processes that have just started.
        kinds.forEach((name, kind) -> {
            List<TrafficLoop> ofKind = IntStream.range(0, PEERS)
                    .mapToObj(peer -> new TrafficLoop(name, kind, peer, () -> !stopped))
                    .toList();
            loops.add(ofKind);
            long now = System.nanoTime();
            ofKind.forEach(workers::begin);
            awaitSuccess(ofKind, now, PROGRESS_LIMIT, "before any fault");
        });
        Timeline.print("all work has begun");
    }

    private UnibusClient connect(int peer) {
        UnibusClientBuilder client = client(cluster.node(1 + peer % cluster.size()), peer)
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        servers.put(peer, server);
                        Timeline.print("peer " + peer + " is connected to " + server);
                    }

                    @Override
                    public void onDisconnected(String reason) {
                        Timeline.print("peer " + peer + " has lost the bus: " + reason);
                    }

                    @Override
                    public void onRoomLeft(RoomId room) {
                        // Each task ends so, which would fill the output.
                    }
                });
        client = peer < FIRST_ON_WEBSOCKET ? client.onlyNatsPort() : client.onlyWebSocket();
        client = peer % 2 == 0 ? client.stateless() : client.state(state.resolve("peer-" + peer));
        return client.connect();
    }

    private UnibusClientBuilder client(ClusterNode node, int peer) {
        return UnibusClient.builder(node.url())
                .trust(node.trust().orElseThrow())
                .identity(identities.get(peer));
    }

    private UnibusClient latecomer() {
        ClusterNode node = cluster.node(cluster.size());
        cluster.awaitKnown(identities.get(0));
        return client(node, 0).stateless().connect();
    }

    /** Returns the messages whose history has a stream of its own. */
    public MessageTraffic messages() {
        return (MessageTraffic) Objects.requireNonNull(kinds.get("messages"));
    }

    /** Returns the node to which a peer has connected last. The first peer is 0. */
    public ClusterNode nodeOf(int peer) {
        return cluster.nodeAt(URI.create(Objects.requireNonNull(servers.get(peer))));
    }

    /** Admits a further user, and returns a new room of the first peer with that user in it. */
    public BusRoom roomWith(Identity guest, RoomPolicy policy) {
        cluster.addMembers(admin, List.of(guest));
        BusRoom room = roomOf(clients.subList(0, 1), policy).get(0);
        invite(room, guest.endpoint());
        Retries.value(
                "the first node to list the room",
                () -> cluster.node(1).client(guest).roomsOf(guest.endpoint()).stream()
                        .findAny()
                        .orElseThrow(() -> new SetbackException("a stale list of rooms")));
        return room;
    }

    /** Creates rooms until one is shared, since a new cluster first learns that all its nodes can share. */
    private List<BusRoom> sharedRoomOfAll() {
        return Await.value(
                "a shared history",
                LIMIT,
                () -> Optional.of(roomOf(clients, SHARED))
                        .filter(room -> RawHistory.isShared(
                                clients.get(0).controlPlane(), room.get(0).id())));
    }

    /** Creates a room of the first member with all others in it, and returns it as each of them has it. */
    static List<BusRoom> roomOf(List<UnibusClient> members, RoomPolicy policy) {
        BusRoom room = Retries.value("a new room", LIMIT, () -> members.get(0).createRoom(Optional.empty(), policy));
        for (UnibusClient guest : members.subList(1, members.size())) {
            invite(room, guest.endpoint());
        }
        long invited = System.nanoTime();
        return members.stream()
                .map(member -> awaitRoom(member, room.id(), invited))
                .toList();
    }

    /** Opens a room that has listed the member since then. */
    public static BusRoom awaitRoom(UnibusClient member, RoomId room, long invitedNanos) {
        return Retries.value("room " + room + " to open", LIMIT, () -> open(member, room, invitedNanos));
    }

    private static void invite(BusRoom room, Endpoint guest) {
        Retries.change("an invitation to room " + room.id(), "member-exists", LIMIT, () -> room.invite(guest));
    }

    /** Opens a room. The member's node may not list it yet, but only for as long as its view may be stale. */
    private static BusRoom open(UnibusClient member, RoomId room, long invitedNanos) {
        boolean mayBeStale = System.nanoTime() - invitedNanos < Judge.REVOCATION_BOUND.toNanos();
        try {
            return member.room(room);
        } catch (ProblemException e) {
            throw mayBeStale && e.hasCode("room-not-found") ? new SetbackException("a stale list of rooms", e) : e;
        }
    }

    /** Runs a fault with work that a congested link can carry. The usual work offers several times its rate. */
    public void withSmallWork(Runnable fault) {
        setSmall(true);
        awaitProgress("with small work");
        fault.run();
        setSmall(false);
    }

    private void setSmall(boolean isSmall) {
        kinds.values().forEach(kind -> kind.setSmall(isSmall));
    }

    /** Makes each peer that rests begin a piece of each kind now. */
    public void wakeAll() {
        loops.forEach(ofKind -> ofKind.forEach(TrafficLoop::wake));
    }

    /** Waits until each peer has completed work of each kind that it began after this call. */
    public void awaitProgress(String when) {
        long now = System.nanoTime();
        List<Long> waits = new ArrayList<>();
        for (List<TrafficLoop> ofKind : loops) {
            ofKind.stream().filter(loop -> !loop.hasSucceededSince(now)).forEach(TrafficLoop::wake);
            waits.add(awaitSuccess(ofKind, now, PROGRESS_LIMIT, when).toMillis());
        }
        Timeline.print("all work went on " + when + "; its kinds took " + waits + " ms");
    }

    /** Waits like {@link #awaitProgress}, but for all kinds at once, since they wait for the links and not for a processor. */
    public void awaitProgressOnSlowLinks(String when) {
        long now = System.nanoTime();
        wakeAll();
        Duration took = awaitSuccess(loops.stream().flatMap(List::stream).toList(), now, LIMIT, when);
        Timeline.print("all work went on " + when + " after " + took.toMillis() + " ms");
    }

    private Duration awaitSuccess(List<TrafficLoop> ofKind, long since, Duration limit, String when) {
        List<TrafficLoop> waiting = new ArrayList<>(ofKind);
        try {
            return Await.until("work to succeed", limit, () -> {
                workers.requireNoFailure();
                waiting.removeIf(loop -> loop.hasSucceededSince(since));
                return waiting.isEmpty();
            });
        } catch (AssertionError e) {
            String stuck = waiting.stream()
                    .map(loop -> "\nstill waiting for the " + loop.diagnosis())
                    .collect(Collectors.joining());
            throw new AssertionError(when + ": " + e.getMessage() + "\nthe peers were last at " + servers + stuck, e);
        }
    }

    /** Stops the work, fails if a promise was broken, and returns the counts in words. */
    public String stopAndJudge() {
        stopped = true;
        wakeAll();
        workers.awaitEnd(PROGRESS_LIMIT);
        try (UnibusClient latecomer = latecomer()) {
            return kinds.values().stream().map(kind -> kind.judge(latecomer)).collect(Collectors.joining(", "));
        }
    }

    /** Closes the peers after {@link #stopAndJudge}, runs a restore into a new cluster, and fails if that lacks something. */
    public void judgeAfter(Runnable restore) {
        clients.forEach(UnibusClient::close);
        restore.run();
        try (UnibusClient reader = latecomer()) {
            kinds.values().forEach(kind -> kind.judgeRestored(reader));
        }
    }

    @Override
    public void close() {
        stopped = true;
        workers.close();
        kinds.values().forEach(PeerTraffic::close);
        clients.forEach(UnibusClient::close);
    }
}
