package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.MomentSeries;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Timeline;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what becomes of the peers of a cluster with bus-auth {@code enforce} when its links are silently cut, or slow. */
@Tag("alone")
final class PartitionIT {
    private static final Duration DISCONNECT_BOUND = Duration.ofSeconds(6);

    /** Covers the return of the routes, and the elections that follow it. */
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    private static final String SUBJECT = "team";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Identity admin = Identity.generate(Randoms.secure(random));
    private final Identity owner = Identity.generate(Randoms.secure(random));
    private final Identity revoked = Identity.generate(Randoms.secure(random));

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "5, false"})
    void minorityDeniesAndItsPeersMove(int size, boolean isOneWay) {
        Cluster cluster = start(prepare(size));
        ClusterNode leader = cluster.awaitLeader(Bucket.USERS);
        List<ClusterNode> majority = cluster.others(leader).subList(0, cluster.quorum());
        List<ClusterNode> minority = cluster.nodes().stream()
                .filter(node -> !majority.contains(node))
                .toList();
        List<Proc> servers = serversOf(cluster);
        BusRoom moving = connect(leader).createRoom(Optional.of(new Subject(SUBJECT)), new RoomPolicy(false));
        moving.invite(revoked.endpoint());
        List<BusMember> doomed = pin(minority, revoked);
        doomed.forEach(member -> member.awaitEcho(SUBJECT, HangLimit.DURATION));
        List<BusMember> waiting = pin(minority, admin);
        List<BusMember> spared = pin(majority, admin);
        spared.get(0).awaitEcho(SUBJECT, HangLimit.DURATION);

        if (isOneWay) {
            cluster.mute(leader.number());
        } else {
            cluster.split(minority);
        }
        Duration disconnected = Await.until(
                "the end of the minority's connections",
                HangLimit.DURATION,
                () -> doomed.stream().noneMatch(BusMember::isConnected));
        Timeline.print("the peers of the minority were disconnected after " + disconnected.toMillis() + " ms");
        FullTier.requireWithin("the disconnection", disconnected, DISCONNECT_BOUND);
        Retries.value("the revocation", () -> majority.get(0).client(admin).revokeUser(revoked.endpoint()));
        spared.get(0).awaitHearing(moving, SUBJECT);
        Await.pause(AFTERMATH); // the minority raises its terms
        for (ClusterNode node : minority) {
            assertThatThrownBy(() -> node.patientClient(revoked).roomsOf(revoked.endpoint()))
                    .isInstanceOfSatisfying(
                            ProblemException.class, e -> assertThat(e.code()).isEqualTo("quorum-unconfirmed"));
        }
        assertThat(doomed).noneMatch(BusMember::isConnected);
        assertThat(waiting).noneMatch(BusMember::isConnected);

        healUnderWrites(cluster, majority.get(0));
        Await.until(
                "the held logins", HangLimit.DURATION, () -> waiting.stream().allMatch(BusMember::isConnected));
        Timeline.print("the peers that waited are back");
        Await.until("the refusals", HangLimit.DURATION, () -> doomed.stream().allMatch(BusMember::isClosed));
        assertThat(spared).allMatch(member -> member.losses() == 0);
        assertThat(serversOf(cluster)).isEqualTo(servers);
    }

    @Test
    void clusterStartsServesAndRestartsANodeOverSlowLinks() {
        Cluster cluster = prepare(3);
        cluster.slowAll();
        start(cluster);
        List<Proc> servers = serversOf(cluster);
        ClusterNode restarted = cluster.node(1); // the others would yield their peers to it
        List<BusMember> peers = pin(cluster.others(restarted), admin);

        cluster.awaitSafeToStop(restarted);
        restarted.stop();
        Timeline.print("a node has stopped");
        restarted.restart();
        Timeline.print("it is ready again");
        Rooms rooms = new Rooms(restarted.client(owner), owner);
        Retries.value("a write", () -> rooms.create(Optional.empty(), RoomPolicy.DEFAULT));
        cluster.awaitReplicas(3);

        assertThat(peers).allMatch(peer -> peer.losses() == 0);
        assertThat(servers.subList(1, 3)).allMatch(Proc::isRunning);
    }

    private Cluster prepare(int size) {
        return scenario.aCluster()
                .withNodes(size)
                .withPartitions()
                .with("--bus-auth", "enforce")
                .prepare();
    }

    private Cluster start(Cluster cluster) {
        cluster.start();
        cluster.awaitReady().awaitReplicas(cluster.size());
        Timeline.print("the cluster has formed");
        cluster.addAdmin(admin.endpoint());
        cluster.addMembers(admin, List.of(owner, revoked));
        return cluster;
    }

    private static List<Proc> serversOf(Cluster cluster) {
        return cluster.nodes().stream().map(node -> node.process().child()).toList();
    }

    private UnibusClient connect(ClusterNode node) {
        UnibusClient client =
                UnibusClient.builder(node.url()).identity(admin).stateless().connect();
        scenario.closeAfterwards(client);
        return client;
    }

    /** Connects one foreign client to each node, which knows of no other. */
    private List<BusMember> pin(List<ClusterNode> nodes, Identity user) {
        List<BusMember> members =
                nodes.stream().map(node -> BusMember.of(node.nats(), user)).toList();
        members.forEach(scenario::closeAfterwards);
        Await.until("the logins", HangLimit.DURATION, () -> members.stream().allMatch(BusMember::isConnected));
        return members;
    }

    private void healUnderWrites(Cluster cluster, ClusterNode writer) {
        Rooms rooms = new Rooms(writer.client(owner), owner);
        MomentSeries writes = new MomentSeries();
        cluster.heal();
        long healed = System.nanoTime();
        while (!writes.hasAfter(healed + AFTERMATH.toNanos())) {
            Retries.value("a write", () -> rooms.create(Optional.empty(), RoomPolicy.DEFAULT));
            writes.add(System.nanoTime());
            Await.pause(Duration.ofMillis(100));
        }
        Timeline.print("the majority's longest write gap after the partition: "
                + writes.longestGap(healed, System.nanoTime()).toMillis() + " ms");
        cluster.awaitRecovered();
        Timeline.print("all nodes are ready");
        cluster.awaitReplicas(cluster.size());
        Timeline.print("all replicas are current");
    }
}
