package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what nodes and peers of 0.6.0, which know no resize, make of one. */
final class ReleasedResizeIT {
    private static final int EXIT_CONFIGURATION = 78;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void olderNodeHoldsAResizeUpAndThenRefusesTheBuckets() {
        Identity admin = Identity.generate(Randoms.secure(Settings.random()));
        Cluster cluster =
                scenario.aCluster().withNodes(3).with("--bus-auth", "enforce").prepare();
        ClusterNode older = cluster.node(3).install(olderJar());
        cluster.start();
        cluster.awaitReady().awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        try (UnibusClient client = UnibusClient.builder(cluster.node(1).url())
                .identity(admin)
                .stateless()
                .connect()) {
            BusRoom queue = Retries.value("a queue", () -> client.createRoom(Optional.empty(), QueueTraffic.POLICY));
            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(() -> queue.resize(ReleasedResizeIT::larger))
                    .withMessageContainingAll("resized rooms", older.name());

            older.stop();
            older.install(Unibus.jar()).restart();
            cluster.awaitReplicas(3);
            assertThat(Retries.value("the resize", () -> queue.resize(ReleasedResizeIT::larger))
                            .maxBytes())
                    .isEqualTo(16 << 20);
        }
        older.stop();
        older.install(olderJar()).start();

        assertThat(older.process().awaitExit(ClusterNode.START_LIMIT)).isEqualTo(EXIT_CONFIGURATION);
        assertThat(older.log()).contains("unknown field resized", "run the version of unibus that wrote it");
    }

    private static HistoryPolicy larger(HistoryPolicy limits) {
        return new HistoryPolicy(limits.maxAge(), 16 << 20);
    }

    @Test
    void olderReleaseUsesAllButTheResizedRoomAndOpensTheDatabaseUntilTheResize() {
        Path data = scenario.directory("data");
        Path seed = scenario.directory("owner.seed");
        Unibus.runInProcess("identity", "new", seed.toString());
        NodeProcess node = scenario.aNode().in(data).start();
        String peer = " --identity " + seed + " --url " + node.awaitReady().http();
        for (String name : List.of("kept", "resized")) {
            assertThat(run(Unibus.jar(), "room create " + name + " --queue" + peer)
                            .exitCode())
                    .isZero();
        }
        String export =
                "snapshot export " + scenario.directory("backup") + " --no-histories --db " + data.resolve("unibus.db");
        assertThat(run(olderJar(), export).exitCode()).isZero();

        assertThat(run(Unibus.jar(), "room resize resized --history 30d" + peer).exitCode())
                .isZero();

        assertThat(run(olderJar(), "job submit kept mail hello" + peer).exitCode())
                .isZero();
        assertThat(run(olderJar(), "job submit resized mail hello" + peer).errors())
                .contains("newer unibus");
        node.stop();
        Unibus.Result start = run(olderJar(), "node --http 127.0.0.1:0 --nats 127.0.0.1:0 --data-dir " + data);
        assertThat(start.exitCode()).isEqualTo(EXIT_CONFIGURATION);
        assertThat(start.errors()).contains("version 10", "newer unibus");
    }

    private Path olderJar() {
        return ReleasedTree.of(scenario.unibus(), "0.6.0").resolve("node/target/unibus.jar");
    }

    private Unibus.Result run(Path jar, String words) {
        ProcessBuilder command = scenario.unibus().builder(List.of(words.split(" ", -1)));
        command.environment().put("UNIBUS_JAR", jar.toString());
        return scenario.unibus().run(command, HangLimit.DURATION);
    }
}
