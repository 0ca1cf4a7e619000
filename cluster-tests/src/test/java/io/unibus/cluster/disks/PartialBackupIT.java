package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster is backed up while one of its histories has no leader. */
final class PartialBackupIT {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 16 << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void snapshotHasEverythingElseAndSaysSo() throws Exception {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        RoomId lost;
        try (UnibusClient client = UnibusClient.builder(cluster.node(1).url())
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect()) {
            lost = client.createRoom(Optional.empty(), KEPT).id();
            assertThat(client.room(lost).publish("lost")).succeedsWithin(HangLimit.DURATION);
            assertThat(client.createRoom(Optional.empty(), KEPT).publish("kept"))
                    .succeedsWithin(HangLimit.DURATION);
        }
        ClusterNode survivor = cluster.others(loseOnlyReplica(cluster, lost)).get(0);
        String file = scenario.directory("backup.unibus").toString();

        assertPartial(lost, "export", file, survivor.dataDirectory());
        assertPartial(lost, "import", file, scenario.directory("restored"));
    }

    /** Leaves a history with one replica, kills the host of that, and returns it. */
    private ClusterNode loseOnlyReplica(Cluster cluster, RoomId room) throws Exception {
        Connection account = ControlLogin.toHistory(cluster.node(1).nats(), cluster.key());
        scenario.closeAfterwards(account);
        JetStreamManagement streams = account.jetStreamManagement();
        cluster.nodes().forEach(ClusterNode::pauseJvm); // or they add replicas again
        StreamConfiguration stream =
                streams.getStreamInfo(BusSubjects.historyStream(room)).getConfiguration();
        String leader = Objects.requireNonNull(streams.updateStream(
                                StreamConfiguration.builder(stream).replicas(1).build())
                        .getClusterInfo())
                .getLeader();
        ClusterNode host = cluster.nodes().stream()
                .filter(node -> node.name().equals(leader))
                .findAny()
                .orElseThrow();
        Await.until(
                "the other replicas to be deleted",
                HangLimit.DURATION,
                () -> cluster.others(host).stream()
                        .noneMatch(node -> Files.exists(node.dataDirectory()
                                .resolve("jetstream/jetstream/HISTORY/streams/" + stream.getName()))));
        host.killHost();
        cluster.others(host).forEach(ClusterNode::resume);
        return host;
    }

    private void assertPartial(RoomId lost, String command, String file, Path dataDir) {
        List<String> arguments = List.of("snapshot", command, file, "--data-dir", dataDir.toString());
        Unibus.Result result = scenario.unibus().run(scenario.unibus().builder(arguments), HangLimit.DURATION);
        assertThat(result.exitCode()).as(result.output() + result.errors()).isOne();
        assertThat(result.output()).contains("1 messages of 1 histories copied", "partial: ");
        assertThat(result.errors()).contains("room " + lost + " is incomplete");
    }
}
