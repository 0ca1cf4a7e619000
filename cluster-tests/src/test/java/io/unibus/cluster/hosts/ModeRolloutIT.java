package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterClient;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.History;
import io.unibus.cluster.Http;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workers;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three nodes go from bus-auth off over soft to enforce, one after the other, while a user reads and writes. */
@Tag("alone")
final class ModeRolloutIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The reasons that {@code soft} must report for the clients of this test. */
    private static final Set<String> REFUSED_LATER =
            Set.of("signature-missing", "signature-wrong", "subscription-not-allowed", "user-revoked", "user-unknown");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = newIdentity();
    private final Identity alice = newIdentity();
    private final Identity bob = newIdentity();
    private final Identity revoked = newIdentity();
    private final Identity stranger = newIdentity();

    private Identity newIdentity() {
        return Identity.generate(Randoms.secure(random));
    }

    @Test
    void softNamesWhomEnforceRefusesAndNobodyElseIsDisturbed() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        ControlPlaneClient api = ControlPlaneClient.of(cluster.node(1).url(), admin);
        api.addUser(new AddUserRequest(alice.endpoint(), new Handle("alice"), UserRole.MEMBER));
        api.addUser(new AddUserRequest(bob.endpoint(), new Handle("bob"), UserRole.MEMBER));
        api.addUser(new AddUserRequest(revoked.endpoint(), new Handle("mallory"), UserRole.MEMBER));
        api.revokeUser(revoked.endpoint());
        AtomicBoolean over = new AtomicBoolean();
        AtomicInteger requests = new AtomicInteger();
        Set<Subject> created = ConcurrentHashMap.newKeySet();
        try (Workers workers = new Workers();
                BusMember member = BusMember.of(cluster.node(1).nats(), alice)) {
            workers.begin(() -> read(cluster, over, requests));
            workers.begin(() -> createRooms(cluster, over, created));
            restartAll(cluster, "soft");
            assertThat(reasonsOfDenial(cluster.node(1))).isEmpty();
            try (BusMember curious = BusMember.of(cluster.node(1).nats(), alice)) {
                Await.until("a login", HangLimit.DURATION, curious::isConnected);
                curious.subscribe("somebody.elses.room", text -> {});
                knock(cluster.node(1), true);
                Await.until(
                        "all of them to be named",
                        HangLimit.DURATION,
                        () -> reasonsOfDenial(cluster.node(1)).equals(REFUSED_LATER));
            }
            restartAll(cluster, "enforce");
            knock(cluster.node(1), false);
            Await.until("the member to be back", HangLimit.DURATION, member::isConnected);
            over.set(true);
            workers.awaitEnd(HangLimit.DURATION);
        }
        System.out.printf(
                "ModeRolloutIT: %d reads and %d rooms created, all of them answered in the end%n",
                requests.get(), created.size());
        assertThat(requests).hasPositiveValue();
        assertThat(created).isNotEmpty();
        ControlPlaneClient reader = ControlPlaneClient.of(cluster.node(2).url(), bob);
        Await.until(
                "all created rooms on another node",
                HangLimit.DURATION,
                () -> reader.roomsOf(bob.endpoint()).stream()
                        .map(MemberRoom::subject)
                        .collect(Collectors.toSet())
                        .containsAll(created));
    }

    /** Sends one request after the other. Each may be repeated, but must succeed. */
    private void read(Cluster cluster, AtomicBoolean over, AtomicInteger requests) {
        ClusterClient client = new ClusterClient(cluster.urls(), alice, 1, TIMEOUT, new History());
        while (!over.get()) {
            client.ask("rooms", alice.endpoint(), node -> node.roomsOf(alice.endpoint()));
            requests.incrementAndGet();
            Await.pause(Duration.ofMillis(20));
        }
    }

    /** Creates one room after the other, of somebody whose logins are not disturbed by that; notes the acknowledged ones. */
    private void createRooms(Cluster cluster, AtomicBoolean over, Set<Subject> created) {
        ClusterClient client = new ClusterClient(cluster.urls(), bob, 2, TIMEOUT, new History());
        for (int number = 0; !over.get(); number++) {
            Subject subject = new Subject("rollout." + number);
            try {
                client.ask(
                        "create",
                        subject,
                        node -> new Rooms(node, bob).create(Optional.of(subject), new RoomPolicy(false)));
                created.add(subject);
            } catch (OutcomeUnknownException e) {
                // its node was stopped meanwhile
            }
            Await.pause(Duration.ofMillis(50));
        }
    }

    private void restartAll(Cluster cluster, String mode) {
        for (ClusterNode node : cluster.nodes()) {
            node.stop();
            node.option("--bus-auth", mode).restart();
            if (node.number() < cluster.size()) {
                Await.until(
                        "the difference to be told",
                        HangLimit.DURATION,
                        () -> problems(node).contains("bus-auth"));
            }
        }
        cluster.awaitRecovered();
        for (ClusterNode node : cluster.nodes()) {
            Await.until(
                    "no difference to be told",
                    HangLimit.DURATION,
                    () -> !problems(node).contains("bus-auth"));
        }
    }

    /**
     * Logs in with each kind of client that bus-auth {@code enforce} refuses.
     *
     * @param letIn whether the node must let them in
     */
    private void knock(ClusterNode node, boolean letIn) {
        try (BusMember unknown = BusMember.of(node.nats(), stranger);
                BusMember notAnyMore = BusMember.of(node.nats(), revoked);
                BusMember forger = BusMember.pretending(node.nats(), alice.endpoint(), stranger);
                BusMember nobody = BusMember.withoutIdentity(node.nats())) {
            for (BusMember member : List.of(unknown, notAnyMore, forger, nobody)) {
                Await.until(
                        "an answer to a login",
                        HangLimit.DURATION,
                        () -> letIn ? member.isConnected() : member.isClosed());
            }
        }
    }

    private static String problems(ClusterNode node) {
        return String.join(
                "\n",
                Http.get(node.url(), "/status")
                        .json()
                        .object("cluster")
                        .orElseThrow()
                        .strings("problems"));
    }

    private static Set<String> reasonsOfDenial(ClusterNode node) {
        Set<String> reasons = new TreeSet<>();
        for (JsonObject denial : Http.get(node.url(), "/status").json().objects("denials")) {
            reasons.add(denial.requiredString("reason"));
        }
        return reasons;
    }
}
