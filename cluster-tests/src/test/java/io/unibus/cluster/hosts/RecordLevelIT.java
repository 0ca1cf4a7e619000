package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.bootstrap.health.RecordKind;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.ReleasedTree;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a cluster remembers which records all its nodes read. A resize needs the level of 0.7.0, and an upgraded queue the next. */
final class RecordLevelIT {
    private static final int OWN_LEVEL = RecordKind.levelOf(RecordKind.KNOWN);
    private static final String RELEASE_0_6 = "7a975587";

    private static final HistoryPolicy SMALL = new HistoryPolicy(Duration.ofDays(1), 1L << 26);
    private static final HistoryPolicy LARGER = new HistoryPolicy(Duration.ofDays(1), 1L << 27);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    @Test
    void hostThatStaysDeadAfterAPowerCutIsNotOutdated() {
        Cluster cluster = start();

        cutPowerAndStartTwo(cluster);

        assertThat(resizeANewRoom(cluster)).isEqualTo(LARGER);
    }

    @Test
    void nodeThatGoesBackLowersTheLevelAndNeverServesWhatItCannotRead() {
        Path older = ReleasedTree.ofCommit(scenario.unibus(), RELEASE_0_6).resolve("node/target/unibus.jar");
        Cluster cluster = start();
        ClusterNode third = cluster.node(3);

        goBack(third, older);
        awaitRemembered(cluster.others(third), RecordKind.RESIZES.level() - 1);
        cutPowerAndStartTwo(cluster);
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> resizeANewRoom(cluster))
                .matches(refusal -> refusal.hasCode("nodes-outdated"));

        third.install(Unibus.jar()).restart();
        awaitRemembered(cluster.nodes(), OWN_LEVEL);
        cutPowerAndStartTwo(cluster);
        resizeANewRoom(cluster);
        third.install(older).start();

        assertThat(third.process().awaitExit(ClusterNode.START_LIMIT)).isEqualTo(78);
        assertThat(third.log()).contains("unknown field resized", "run the version of unibus that wrote it");
    }

    @Test
    void queueGetsTheSecondRulesOnlyWhenNoNodeIsOfTheLastRelease() {
        Path released = ReleasedTree.provide(scenario.unibus()).resolve("node/target/unibus.jar");
        Cluster cluster = start();
        ClusterNode third = cluster.node(3);
        goBack(third, released);
        awaitRemembered(cluster.others(third), RecordKind.QUEUE_RULES.level() - 1);

        try (UnibusClient client = connect(cluster)) {
            BusRoom queue = Retries.value(
                    "a queue", () -> client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(SMALL)));
            assertThat(queue.verify().orElseThrow().state().link().content().version())
                    .isEqualTo(2);
            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(queue::upgrade)
                    .matches(refusal -> refusal.hasCode("nodes-outdated"));

            third.stop();
            third.install(Unibus.jar()).restart();
            awaitRemembered(cluster.nodes(), OWN_LEVEL);
            Retries.value("the upgrade", () -> {
                queue.upgrade();
                return queue;
            });
        }
        third.stop();
        third.install(released).start();

        assertThat(third.process().awaitExit(ClusterNode.START_LIMIT)).isEqualTo(78);
        assertThat(third.log()).contains("unknown field link_version", "run the version of unibus that wrote it");
    }

    private static void goBack(ClusterNode node, Path jar) {
        String name = Await.value("the status", HangLimit.DURATION, node::status)
                .object("cluster")
                .orElseThrow()
                .requiredString("name");
        node.option("--cluster-name", name); // as the manual says for going back
        node.stop();
        node.install(jar).restart();
    }

    private Cluster start() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        awaitRemembered(cluster.nodes(), OWN_LEVEL);
        return cluster;
    }

    private static void awaitRemembered(List<ClusterNode> nodes, int level) {
        Await.until(
                "the nodes to store the level " + level,
                HangLimit.DURATION,
                () -> nodes.stream().allMatch(node -> diskRecordOf(node).contains("\"record_level\":" + level)));
    }

    private static String diskRecordOf(ClusterNode node) {
        try {
            return Files.readString(node.dataDirectory().resolve("cluster.json"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void cutPowerAndStartTwo(Cluster cluster) {
        List<ClusterNode> returning = cluster.others(cluster.node(3));
        cluster.nodes().forEach(ClusterNode::killHost);
        returning.forEach(ClusterNode::start);
        returning.forEach(ClusterNode::awaitReady);
    }

    private UnibusClient connect(Cluster cluster) {
        return Retries.value(
                "a connection",
                () -> UnibusClient.builder(cluster.node(1).url())
                        .identity(admin)
                        .stateless()
                        .connect());
    }

    private HistoryPolicy resizeANewRoom(Cluster cluster) {
        try (UnibusClient client = connect(cluster)) {
            BusRoom room = Retries.value(
                    "a room", () -> client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(SMALL)));
            return Retries.value("the resize", () -> room.resize(present -> LARGER));
        }
    }
}
