package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.ProblemException;
import io.unibus.client.RawWebSocket;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.EchoMeter;
import io.unibus.cluster.Judge;
import io.unibus.cluster.NatsSocket;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workers;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomHint;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how soon revocations, grants and the loss of a quorum take effect on the bus, on every node of three with
 * bus-auth {@code enforce}.
 *
 * <p>Long variant: {@code -Dunibus.revocations=50} {@code -Dunibus.crowd=1000} (revocations and grants beside other
 * connections).
 */
@Tag("alone")
final class EnforcedClusterIT {
    private static final Duration LOSS_BOUND = Duration.ofSeconds(1);
    private static final Duration GRANT_BOUND = Duration.ofSeconds(2);
    private static final int MAX_WAITING = 2_000;
    private static final int NEWCOMERS = 20;
    private static final int CROWD_OF_ONE = 25;
    /** On each node. A grant asks the node again for each connection, so the time that it takes grows with their number. */
    private static final int MAX_BESIDE_A_GRANT = 175;

    private static final Random RANDOM = Settings.random();
    private static final Identity ADMIN = newIdentity();

    /** The scenario of the cluster that most tests share, and leave as they found it. */
    @RegisterExtension
    static final Scenario SHARED = new Scenario();

    /** The scenario of a test that cuts paths, and has a cluster of its own. */
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private static @Nullable Cluster sharedCluster;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set by each test
    private Cluster cluster;

    private void useSharedCluster() {
        if (sharedCluster == null) {
            sharedCluster = begin(SHARED.aCluster());
        }
        cluster = sharedCluster;
        cluster.awaitRecovered();
        cluster.awaitReplicas(3);
    }

    private static Cluster begin(Cluster.Builder builder) {
        Cluster.Builder timed = FullTier.isRunning() ? builder : builder.withLongOpTimeout();
        Cluster cluster =
                timed.withNodes(3).with("--bus-auth", "enforce").start().awaitReady();
        cluster.addAdmin(ADMIN.endpoint());
        cluster.awaitKnown(ADMIN);
        return cluster;
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : opened) {
            client.close();
        }
    }

    private static Identity newIdentity() {
        return Identity.generate(Randoms.secure(RANDOM));
    }

    private Identity newUser(int node) {
        Identity identity = newIdentity();
        Handle handle = new Handle("user-" + identity.endpoint().nkey().substring(40));
        api(node, ADMIN).addUser(new AddUserRequest(identity.endpoint(), handle, UserRole.MEMBER));
        return identity;
    }

    private ControlPlaneClient api(int node, Identity identity) {
        return ControlPlaneClient.of(cluster.node(node).url(), identity);
    }

    private Room newRoom(Identity owner, String subject) {
        return new Rooms(api(1, owner), owner).create(Optional.of(new Subject(subject)), new RoomPolicy(false));
    }

    private BusMember begin(int node, Identity identity) {
        BusMember member = BusMember.of(cluster.node(node).nats(), identity);
        opened.add(member);
        return member;
    }

    private List<BusMember> connectToEach(Identity identity) {
        List<BusMember> members = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> begin(node, identity))
                .toList();
        awaitConnected(members);
        return members;
    }

    private static void awaitConnected(List<BusMember> members) {
        Await.until("all logins", HangLimit.DURATION, () -> members.stream().allMatch(BusMember::isConnected));
    }

    /** Connects many other users to each node, whom no change of the test concerns. */
    private IdleConnections crowd(int perNode) throws IOException {
        IdleConnections crowd = new IdleConnections();
        opened.add(crowd);
        for (int begun = 0; begun < perNode; begun += CROWD_OF_ONE) {
            Identity identity = newUser(1);
            for (int i = 0; i < 3 * CROWD_OF_ONE; i++) {
                crowd.add("nats://" + cluster.node(i % 3 + 1).nats(), identity);
            }
        }
        return crowd;
    }

    @Test
    void tenOfFiftyJoinersWhoRaceAtThreeNodesGetIn() {
        useSharedCluster();
        Identity key = newIdentity();
        InvitationId id = InvitationId.ofPublicKey(key.endpoint().publicKey());
        Instant expiry = Instant.now().plus(Duration.ofHours(1));
        api(1, ADMIN)
                .registerInvitation(new InvitationTerms(
                        id, Optional.empty(), Optional.of(new Handle("racer")), UserRole.MEMBER, 10, expiry));
        CompletableFuture<Void> start = new CompletableFuture<>();
        List<CompletableFuture<String>> races = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            ControlPlaneClient joiner = api(1 + i % 3, newIdentity());
            InvitationProof proof = InvitationProof.sign(key::sign, Optional.empty(), joiner.caller());
            races.add(start.thenApplyAsync(begun -> handleOrCode(joiner, id, proof), task -> new Thread(task).start()));
        }
        start.complete(null);
        List<String> answers = races.stream().map(CompletableFuture::join).toList();

        assertThat(answers).filteredOn("invitation-used"::equals).hasSize(40);
        assertThat(answers)
                .filteredOn(answer -> answer.startsWith("racer"))
                .hasSize(10)
                .doesNotHaveDuplicates();
        List<Endpoint> counted = api(2, ADMIN).invitation(id).redemptions().stream()
                .map(Redemption::endpoint)
                .toList();
        assertThat(api(2, ADMIN).users())
                .filteredOn(user -> user.handle().value().startsWith("racer"))
                .extracting(User::endpoint)
                .containsExactlyInAnyOrderElementsOf(counted);
    }

    private static String handleOrCode(ControlPlaneClient joiner, InvitationId id, InvitationProof proof) {
        try {
            return joiner.redeemInvitation(id, proof)
                    .user()
                    .orElseThrow()
                    .handle()
                    .value();
        } catch (ProblemException e) {
            return e.code();
        }
    }

    @Test
    void revocationClosesConnectionsToAllNodesWithinASecond() throws IOException {
        useSharedCluster();
        IdleConnections crowd = crowd(Settings.crowd());
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < Settings.revocations(); round++) {
            Identity user = newUser(1 + round % 3);
            List<BusMember> members = connectToEach(user);
            api(1 + RANDOM.nextInt(3), ADMIN).revokeUser(user.endpoint());
            long answered = System.nanoTime();
            for (BusMember member : members) {
                Await.until("the end of a connection", HangLimit.DURATION, () -> member.losses() > 0);
                millis.add((member.firstLoss() - answered) / 1_000_000);
                Await.until("the end of its attempts", HangLimit.DURATION, member::isClosed);
            }
        }
        print("closed after a revocation", millis);
        FullTier.requireWithin("the slowest revocation", Duration.ofMillis(Collections.max(millis)), LOSS_BOUND);
        assertThat(crowd.lost()).isZero();
    }

    @Test
    void revocationAtAnotherNodeClosesAWebSocketWithinASecond() throws IOException {
        useSharedCluster();
        Identity user = newUser(2);
        try (RawWebSocket member = RawWebSocket.to(cluster.node(2).url())) {
            assertThat(member.info()).as("the inner ports of other nodes").doesNotContain("connect_urls");
            assertThat(member.logIn(user)).isEqualTo("PONG");

            api(1, ADMIN).revokeUser(user.endpoint());
            long answered = System.nanoTime();
            member.awaitEnd();

            long millis = (System.nanoTime() - answered) / 1_000_000;
            print("a WebSocket closed after a revocation", List.of(millis));
            assertThat(millis).isLessThanOrEqualTo(LOSS_BOUND.toMillis());
        }
    }

    @Test
    void revocationClosesConnectionsToANodeWhoseJavaProcessIsPaused() throws IOException {
        useSharedCluster();
        IdleConnections crowd = crowd(Settings.crowd());
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < Settings.revocations(); round++) {
            Identity user = newUser(1);
            List<BusMember> members = connectToEach(user);
            cluster.node(2).pauseJvm();
            try {
                api(1, ADMIN).revokeUser(user.endpoint());
                long answered = System.nanoTime();
                members.forEach(member -> Await.until(
                        "the end of a connection",
                        HangLimit.DURATION,
                        () -> member.losses() > 0 && !member.isConnected()));
                millis.add((members.get(1).firstLoss() - answered) / 1_000_000);
            } finally {
                cluster.node(2).resume();
            }
            assertThat(answerToLogin(cluster.node(2), user)).contains("-ERR");
            members.forEach(BusMember::close);
        }
        print("closed on a paused node", millis);
        assertThat(Collections.max(millis)).isLessThanOrEqualTo(LOSS_BOUND.toMillis());
        assertThat(crowd.lost()).isZero();
    }

    /** Returns what the server says to a new login until it answers a PING or closes the connection. */
    private static String answerToLogin(ClusterNode node, Identity user) throws IOException {
        try (Socket socket = NatsSocket.connect("nats://" + node.nats())) {
            NatsSocket.logIn(socket, user);
            return NatsSocket.untilPong(socket);
        }
    }

    @Test
    void revocationEndsLoginsThatAreUnderWay() throws IOException {
        useSharedCluster();
        List<Long> millis = new ArrayList<>();
        for (int round = 0; round < Settings.revocations(); round++) {
            Identity user = newUser(1 + round % 3);
            try (IdleConnections letIn = new IdleConnections();
                    Workers clients = new Workers()) {
                for (int client = 0; client < 2 * 3; client++) {
                    String bus = "nats://" + cluster.node(1 + client % 3).nats();
                    clients.begin(() -> logInUntilRefused(letIn, bus, user));
                }
                Await.until("a login on each node", HangLimit.DURATION, () -> letIn.size() >= 2 * 3);
                Await.pause(Duration.ofMillis(RANDOM.nextInt(50)));
                api(1 + RANDOM.nextInt(3), ADMIN).revokeUser(user.endpoint());
                long answered = System.nanoTime();
                clients.awaitEnd();
                Await.until("the end of all connections", HangLimit.DURATION, () -> letIn.size() == 0);
                millis.add((letIn.lastLoss() - answered) / 1_000_000);
            }
        }
        print("the last of those who kept logging in closed after a revocation", millis);
        assertThat(Collections.max(millis)).isLessThanOrEqualTo(LOSS_BOUND.toMillis());
    }

    /**
     * Revokes a user, and repeats that while the node says that it cannot: buckets elect new leaders when nodes come
     * and go.
     */
    private void revokeInTheEnd(Identity user) {
        ControlPlaneClient api = api(1, ADMIN);
        Await.until("a revocation", HangLimit.DURATION, () -> {
            try {
                api.revokeUser(user.endpoint());
                return true;
            } catch (ProblemException e) {
                assertThat(e.status()).as(e.getMessage()).isEqualTo(503);
                return false;
            } catch (OutcomeUnknownException e) { // it was sent while the leaders were being cut off
                return false;
            }
        });
    }

    private static void logInUntilRefused(IdleConnections letIn, String bus, Identity user) {
        boolean isLetIn = true;
        while (isLetIn) {
            try {
                letIn.add(bus, user);
            } catch (IOException refused) {
                isLetIn = false;
            }
        }
    }

    @Test
    void revocationDuringAGapOfTheViewAndRightAfterItClosesConnections() {
        cluster = begin(scenario.aCluster().withPartitions());
        Identity duringGap = newUser(1);
        Identity afterGap = newUser(1);
        BusMember first = begin(3, duringGap);
        BusMember second = begin(3, afterGap);
        awaitConnected(List.of(first, second));
        cluster.isolate(3);
        Await.until(
                "the end of trust without a quorum",
                HangLimit.DURATION,
                () -> !cluster.node(3).isReady());
        revokeInTheEnd(duringGap);
        cluster.heal();
        Await.until(
                "the node to be current again",
                HangLimit.DURATION,
                () -> cluster.node(3).isReady());
        long current = System.nanoTime();
        revokeInTheEnd(afterGap);
        long answered = System.nanoTime();
        Await.until("the end of a connection", HangLimit.DURATION, () -> first.losses() > 0 && second.losses() > 0);
        print("revoked during a gap, closed after its end", List.of((first.firstLoss() - current) / 1_000_000));
        print("revoked right after a gap, closed", List.of((second.firstLoss() - answered) / 1_000_000));
        assertThat(first.firstLoss() - current).isLessThanOrEqualTo(LOSS_BOUND.toNanos());
        assertThat(second.firstLoss() - answered).isLessThanOrEqualTo(LOSS_BOUND.toNanos());
    }

    @Test
    void grantReachesLiveConnectionsOnAllNodesAndClosesNone() throws IOException {
        useSharedCluster();
        IdleConnections crowd = crowd(Math.min(Settings.crowd(), MAX_BESIDE_A_GRANT));
        Identity owner = newUser(1);
        List<Long> millis = new ArrayList<>();
        BusMember speaker = begin(2, owner);
        awaitConnected(List.of(speaker));
        EchoMeter echoes = new EchoMeter(speaker, owner);
        try (Workers workers = new Workers()) {
            workers.begin(echoes::run);
            for (int round = 0; round < Settings.revocations(); round++) {
                Identity guest = newUser(1);
                Room room = newRoom(owner, "round." + round);
                // The owner's grant is timed by itself. The guest's would otherwise wait for it, and count both.
                millis.addAll(millisUntilHeard(List.of(speaker), room));
                List<BusMember> members = connectToEach(guest);
                new Rooms(api(1 + round % 3, owner), owner).invite(room.roomId(), guest.endpoint(), MemberRole.MEMBER);
                millis.addAll(millisUntilHeard(members, room));
                assertThat(members).allMatch(member -> member.losses() == 0);
            }
            echoes.end();
            workers.awaitEnd();
        }
        System.out.println("EnforcedClusterIT: " + crowd.size() + " connections of others; " + echoes);
        print("heard after a grant", millis);
        assertThat(Collections.max(millis)).isLessThanOrEqualTo(GRANT_BOUND.toMillis());
        assertThat(crowd.lost()).isZero();
    }

    private static List<Long> millisUntilHeard(List<BusMember> members, Room room) {
        long answered = System.nanoTime();
        List<Long> millis = new ArrayList<>();
        for (BusMember member : members) {
            member.awaitEcho(room.subject().value(), HangLimit.DURATION);
            millis.add((System.nanoTime() - answered) / 1_000_000);
        }
        return millis;
    }

    @Test
    void withoutAQuorumNobodyNewGetsInAndAllComeBackByThemselves() {
        useSharedCluster();
        Identity user = newUser(1);
        BusMember before = begin(1, user);
        awaitConnected(List.of(before));
        cluster.node(2).killHost();
        cluster.node(3).killHost();
        Await.pause(Judge.REVOCATION_BOUND);
        List<BusMember> newcomers =
                IntStream.range(0, NEWCOMERS).mapToObj(i -> begin(1, user)).toList();
        Await.pause(Settings.quorumLoss());
        assertThat(newcomers).as("let in without a quorum").noneMatch(BusMember::isConnected);
        cluster.start();
        cluster.awaitReady();
        awaitConnected(newcomers);
    }

    /** To the node that is left, a firewall that rejects its connections looks the same. */
    @Test
    void withoutAMajorityOnlyPlainClientsAreDisconnected() {
        useSharedCluster();
        Identity user = newUser(1);
        BusMember plain = begin(1, user);
        BusMember advised = BusMember.named(cluster.node(1).nats(), user, RoomHint.CLIENT_NAME);
        opened.add(advised);
        awaitConnected(List.of(plain, advised));
        AtomicInteger advice = new AtomicInteger();
        advised.onMessage(BusSubjects.hints(user.endpoint()), hint -> {
            if (hint.hasHeaders()
                    && RoomHint.NO_MAJORITY.equals(hint.getHeaders().getFirst(RoomHint.HEADER))) {
                advice.incrementAndGet();
            }
        });

        cluster.node(2).killHost();
        cluster.node(3).killHost();

        Await.until("the repeated advice to move", HangLimit.DURATION, () -> advice.get() > 1);
        assertThat(plain.isConnected()).isFalse();
        assertThat(advised.losses()).isZero();
        cluster.start();
        cluster.awaitReady();
        awaitConnected(List.of(plain));
    }

    @Test
    void whileTheJavaProcessIsPausedNobodyNewGetsInAndAllComeBackByThemselves() {
        useSharedCluster();
        Identity user = newUser(1);
        BusMember before = begin(2, user);
        awaitConnected(List.of(before));
        cluster.node(2).pauseJvm();
        List<BusMember> newcomers =
                IntStream.range(0, NEWCOMERS).mapToObj(i -> begin(2, user)).toList();
        try {
            Await.pause(Settings.quorumLoss());
            assertThat(newcomers).as("let in by nobody").noneMatch(BusMember::isConnected);
        } finally {
            cluster.node(2).resume();
        }
        awaitConnected(newcomers);
        assertThat(before.losses()).isZero();
    }

    @Test
    void loginsThatWaitAreBoundedAndTold() throws IOException {
        useSharedCluster();
        Identity user = newUser(1);
        cluster.node(2).killHost();
        cluster.node(3).killHost();
        Await.pause(Judge.REVOCATION_BOUND);
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < MAX_WAITING + NEWCOMERS; i++) {
            Socket socket = NatsSocket.connect("nats://" + cluster.node(1).nats());
            opened.add(socket);
            waiting.add(socket);
            NatsSocket.logIn(socket, user);
        }
        Await.until(
                "a word about those who wait",
                HangLimit.DURATION,
                () -> cluster.node(1)
                        .process()
                        .log()
                        .contains(MAX_WAITING + " logins to the bus are waiting, and no more are accepted"));
        assertThat(cluster.node(1).process().log()).contains("logins to the bus wait until the store answers");
        cluster.start();
        cluster.awaitReady();
        for (Socket socket : waiting.subList(0, MAX_WAITING)) {
            NatsSocket.untilPong(socket); // let in, or refused because it waited too long
        }
        BusMember later = begin(1, newUser(1)); // the first has as many connections as a user may
        awaitConnected(List.of(later));
    }

    private static void print(String what, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        System.out.printf(
                "EnforcedClusterIT: %s: %d times, median %d ms, most %d ms%n",
                what, sorted.size(), sorted.get(sorted.size() / 2), sorted.get(sorted.size() - 1));
    }
}
