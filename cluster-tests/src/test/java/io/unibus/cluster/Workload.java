package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients of all kinds at work on all nodes of a cluster, until they are told to stop. Made by {@link #on}; afterwards
 * {@link Judge} looks at what they saw. Closed by whoever made it.
 *
 * <p>A write gap is the longest time between two acknowledged writes of one client that writes all the time, through a
 * node that the fault does not affect; the worst of these clients counts.
 */
public final class Workload implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Pace BESIDE_PEERS = new Pace(Duration.ofMillis(600), Duration.ofSeconds(2));
    private static final Duration END_LIMIT = TierLimit.ofSeconds(60);

    private final Cluster cluster;
    private final Identity admin;
    private final List<Identity> crowd;
    /** The peer that all steady writers invite, followed by the owner of the rooms for each node. */
    private final List<Identity> steady;

    private final Random random;
    private final History history = new History();
    private final Ledgers rooms = new Ledgers();
    /** The rooms of the steady writers, which the crowd must not disturb. */
    private final Ledgers steadyRooms = new Ledgers();

    private final List<Circle> races = new ArrayList<>();

    /** The users that the cluster had before, such as the peers. */
    private final Set<Endpoint> earlierUsers = new HashSet<>();

    private final UserLedger users = new UserLedger();
    private final List<SteadyWriter> writers = new ArrayList<>();
    private final Workers workers = new Workers();
    private volatile boolean stopped;

    /** Clients and the rooms that only they change. */
    private record Circle(List<Identity> clients, Ledgers rooms) {}

    private Workload(Cluster cluster, int clients, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.admin = identity(random);
        this.crowd = IntStream.range(0, clients).mapToObj(i -> identity(random)).toList();
        this.steady = IntStream.rangeClosed(0, cluster.size())
                .mapToObj(i -> identity(random))
                .toList();
    }

    private static Identity identity(Random random) {
        return Identity.generate(Randoms.secure(random));
    }

    /** Sets the clients to work on a cluster, which must be ready. */
    public static Workload on(Cluster cluster, int clients, Random random) {
        return on(cluster, clients, Pace.fixed(Settings.pause()), random);
    }

    /** Sets a few slow clients to work, which leave time on two processors for a {@link PeerWorkload} and for nodes that start. */
    public static Workload besidePeers(Cluster cluster, Random random) {
        return on(cluster, cluster.size(), BESIDE_PEERS, random);
    }

    private static Workload on(Cluster cluster, int clients, Pace pace, Random random) {
        Workload workload = new Workload(cluster, clients, random);
        cluster.addAdmin(workload.admin.endpoint());
        workload.noteEarlierUsers();
        workload.admit(
                Stream.concat(workload.crowd.stream(), workload.steady.stream()).toList());
        workload.begin(pace);
        return workload;
    }

    private void noteEarlierUsers() {
        if (cluster.isSecured()) {
            cluster.awaitKnown(admin);
            Retries.value("the users", cluster.node(1).client(admin)::users)
                    .forEach(user -> earlierUsers.add(user.endpoint()));
        }
    }

    /** Puts further users on the allowlist, if the cluster is a secured one. */
    public void admit(List<Identity> members) {
        if (cluster.isSecured()) {
            cluster.addMembers(admin, members);
            members.forEach(member -> users.added(member.endpoint(), true));
        }
    }

    private void begin(Pace pace) {
        List<Endpoint> everyone = endpoints(crowd);
        CrowdClient.Habits habits = new CrowdClient.Habits(60, 12, pace, true);
        for (int i = 0; i < crowd.size(); i++) {
            ClusterClient client = client(crowd.get(i), 1 + i % cluster.size());
            workers.begin(new CrowdClient(client, everyone, rooms, habits, fresh(), this::goesOn));
        }
        workers.begin(new AllowlistClient(
                client(admin, 1),
                cluster,
                users,
                history,
                Judge.REVOCATION_BOUND.plusSeconds(1),
                pace.usual().dividedBy(2),
                fresh(),
                this::goesOn));
        for (ClusterNode node : cluster.nodes()) {
            Identity owner = steady.get(node.number());
            ClusterClient client = ClusterClient.ofOne(node, owner, history);
            RoomWriter writer = new RoomWriter(client, steadyRooms, fresh());
            Endpoint peer = steady.get(0).endpoint();
            SteadyWriter steadyWriter = new SteadyWriter(node.number(), client, writer, peer, pace, this::goesOn);
            writers.add(steadyWriter);
            workers.begin(steadyWriter);
        }
    }

    /**
     * Adds two clients for each node. The two change the key of a room of theirs at the same time, and one of them asks
     * that node first.
     */
    public Workload withRaces() {
        for (ClusterNode node : cluster.nodes()) {
            Circle race = new Circle(List.of(identity(random), identity(random)), new Ledgers());
            races.add(race);
            admit(race.clients());
            for (int i = 0; i < race.clients().size(); i++) {
                ClusterClient client = client(race.clients().get(i), node.number() + i);
                List<Endpoint> racers = endpoints(race.clients());
                workers.begin(new RekeyRacer(client, racers, race.rooms(), fresh(), this::goesOn));
            }
        }
        return this;
    }

    private ClusterClient client(Identity identity, int first) {
        return new ClusterClient(cluster, identity, first, TIMEOUT, history);
    }

    private Random fresh() {
        return new Random(random.nextLong());
    }

    private boolean goesOn() {
        return !stopped;
    }

    public Cluster cluster() {
        return cluster;
    }

    public History history() {
        return history;
    }

    public UserLedger users() {
        return users;
    }

    /**
     * Returns comparisons of what one node shows with what it must have. Each looks at a part and fails at a
     * contradiction. Run them on a cluster at rest. Sealed keys, and rooms whose creation was refused, are for
     * {@link #comparisonsOfAll}.
     */
    Stream<Runnable> comparisons(ClusterNode node) {
        Stream<Runnable> ofRooms = circles()
                .map(circle -> () ->
                        circle.rooms().check(new NodeView(node, circle.clients()), endpoints(circle.clients()), false));
        return Stream.concat(ofRooms, Stream.of(() -> compareUsers(node)));
    }

    /** Returns comparisons of all that is in the store of the cluster with what must be there. Each looks at a part. */
    Stream<Runnable> comparisonsOfAll(StoreView store) {
        return circles().map(circle -> () -> circle.rooms().check(store, endpoints(circle.clients()), true));
    }

    private Stream<Circle> circles() {
        return Stream.concat(Stream.of(new Circle(crowd, rooms), new Circle(steady, steadyRooms)), races.stream());
    }

    private void compareUsers(ClusterNode node) {
        ControlPlaneClient client = node.client(admin);
        List<User> found = new ArrayList<>(NodeView.found(client::users).orElseThrow());
        found.removeIf(user -> user.endpoint().equals(admin.endpoint()) || earlierUsers.contains(user.endpoint()));
        users.check(found);
    }

    private static List<Endpoint> endpoints(List<Identity> identities) {
        return identities.stream().map(Identity::endpoint).toList();
    }

    public int rooms() {
        return ledgers().mapToInt(Ledgers::size).sum();
    }

    /** Returns how many changes of rooms were refused. The comparisons look for each of them. */
    public int refusals() {
        return ledgers().mapToInt(Ledgers::refusals).sum();
    }

    private Stream<Ledgers> ledgers() {
        return Stream.concat(Stream.of(rooms, steadyRooms), races.stream().map(Circle::rooms));
    }

    /** Returns the clients whose rooms nobody else changes. */
    Set<Endpoint> soleWriters() {
        return Set.copyOf(endpoints(steady));
    }

    public List<SteadyWriter> writers() {
        return writers;
    }

    /** Waits until each of these nodes has acknowledged a change after this call. */
    public void awaitWrites(List<ClusterNode> nodes, String when) {
        long now = System.nanoTime();
        for (ClusterNode node : nodes) {
            MomentSeries acknowledged = writers.get(node.number() - 1).acknowledgements();
            Endpoint writer = steady.get(node.number()).endpoint();
            try {
                Await.until("a write through " + node + " " + when, Cluster.RECOVERY_LIMIT, () -> {
                    requireAtWork();
                    return acknowledged.hasAfter(now);
                });
            } catch (AssertionError e) {
                Optional<Operation> last = history.operations().stream()
                        .filter(one -> one.caller().equals(writer))
                        .reduce((older, newer) -> newer);
                throw new AssertionError(e.getMessage() + "; the last write through " + node + ": " + last, e);
            }
        }
    }

    /** Fails when a client has failed. */
    public void requireAtWork() {
        workers.requireNoFailure();
    }

    /** Tells all clients to stop, and returns when they have had their last answer. */
    public void stop() {
        stopped = true;
        workers.awaitEnd(END_LIMIT);
    }

    /** Prints what the stopped clients saw, and fails if the {@link Judge} finds a violation. */
    public void judge() {
        Timeline.print("%d requests, %d rooms, %d refused changes, %d users, latest yes to a revoked user after %d ms"
                .formatted(
                        history.operations().size(),
                        rooms(),
                        refusals(),
                        users.size(),
                        new Judge(history).longestAdmission(users).toMillis()));
        history.answers().forEach((answer, count) -> System.out.printf("  %8d %s%n", count, answer));
        WriteGaps.of(this).print(); // measured, not asserted
        assertThat(Judge.violations(this)).as("the violations").isEmpty();
    }

    @Override
    public void close() {
        stopped = true;
        workers.close();
    }
}
