package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Http;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator follows the page "A disk has gone bad". */
final class BadDiskIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void singleNodeTellsOfItsLossUntilItIsAccepted() throws IOException {
        scenario.expectError("is damaged on this node's disk");
        Path data = scenario.directory("single");
        NodeProcess node = scenario.aNode().withStableBusPort().in(data).start();
        URI url = node.awaitReady().http();
        RoomId room = roomWithSixMessages(url);
        node.killChild(); // the command outlasts a restart of the server, as in a repair
        assertThat(run(0, data, "verify")).contains("is whole");

        flipMiddleOf(blockOf(data, room));

        assertThat(run(1, data, "verify"))
                .contains("the history of room notes (" + room + ")", "wrong checksum", "--accept-loss");
        assertThat(run(2, data, "check")).contains("CRITICAL", "damaged");
        assertThat(Http.get(url, "/metrics").body())
                .contains("unibus_damaged_replica{state=\"lost\",what=\"the history\"} 1.0");
        assertThat(Http.get(url, "/status").body()).contains("is damaged").doesNotContain("of room", "ROOM_");
        assertThat(run(1, data, "snapshot", "export", file("partial"))).contains("partial: ");
        assertThat(run(0, data, "verify", "--accept-loss")).contains("Accepted loss");
        assertThat(run(0, data, "snapshot", "export", file("complete"))).doesNotContain("partial");
        run(0, data, "check");

        node.stop();
        run(0, data, "verify");
        Files.delete(blockOf(data, room));
        assertThat(run(1, data, "verify", "--json")).contains("block 1 is gone", "\"lost\"");
        run(1, data, "snapshot", "export", file("stopped"));
    }

    @Test
    void damagedMajorityIsHealedFromTheOneWholeReplica() throws IOException {
        scenario.expectError("is damaged on this node's disk");
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--disk-repair", "manual")
                .start()
                .awaitReady();
        cluster.awaitReplicas(3);
        RoomId room = roomWithSixMessages(cluster.node(3).url());
        cluster.awaitSafeToStop(cluster.node(1));
        cluster.stop();
        List<ClusterNode> damaged = cluster.others(cluster.node(3));
        for (ClusterNode node : damaged) {
            leaveHoleWithoutTrace(node.dataDirectory(), room);
        }
        cluster.start();
        cluster.awaitReady();

        Await.until(
                "both nodes to find their holes",
                HangLimit.DURATION,
                () -> damaged.stream()
                        .allMatch(node -> node.log().contains("lacks records that the replica on node3 has")));
        assertThat(run(1, cluster.node(3).dataDirectory(), "verify")).contains("DAMAGED on node1", "DAMAGED on node2");
        assertThat(run(75, cluster.node(3).dataDirectory(), "cluster", "safe-to-stop"))
                .contains("too few whole replicas", "node1 and node2");
        assertThat(damaged).noneMatch(node -> node.log().contains("is set aside"));

        assertThat(run(1, cluster.node(1).dataDirectory(), "verify", "--repair"))
                .contains("DAMAGED on node2")
                .doesNotContain("DAMAGED on node1");
        run(0, cluster.node(2).dataDirectory(), "verify", "--repair");
        for (ClusterNode node : damaged) {
            assertThat(blockOf(node.dataDirectory(), room))
                    .hasSize(Files.size(blockOf(cluster.node(3).dataDirectory(), room)));
            assertThat(node.dataDirectory().resolve("jetstream/damaged"))
                    .as("the original, which a manual repair keeps")
                    .isDirectoryRecursivelyContaining("glob:**/kept-*/*/msgs/*.blk");
        }

        assertDamagedListOfStreamsIsCopiedAtTheStart(cluster, cluster.node(3));
    }

    private void assertDamagedListOfStreamsIsCopiedAtTheStart(Cluster cluster, ClusterNode node) throws IOException {
        cluster.awaitSafeToStop(node);
        node.stop();
        try (Stream<Path> snapshots =
                Files.list(node.dataDirectory().resolve("jetstream/jetstream/SYS/_js_/_meta_/snapshots"))) {
            flipMiddleOf(snapshots.findFirst().orElseThrow());
        }

        node.withoutOption("--disk-repair").start().awaitReady();

        Await.until(
                "the copy to be verified", HangLimit.DURATION, () -> node.log().contains("_meta_ is whole again"));
        run(0, node.dataDirectory(), "verify");
    }

    private static RoomId roomWithSixMessages(URI node) {
        try (UnibusClient client = UnibusClient.builder(node)
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .connect()) {
            BusRoom room = client.createRoom(
                    Optional.of(new Subject("notes")),
                    RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofDays(1), 16 << 20)));
            for (int number = 1; number <= 6; number++) {
                assertThat(room.publish("x".repeat(number == 3 ? 10_000 : 1))).succeedsWithin(HangLimit.DURATION);
            }
            return room.id();
        }
    }

    private static Path blockOf(Path data, RoomId room) throws IOException {
        try (Stream<Path> files =
                Files.list(data.resolve("jetstream/jetstream/HISTORY/streams/ROOM_" + room + "/msgs"))) {
            return files.filter(file -> file.toString().endsWith(".blk"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flipMiddleOf(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE); // in place, so that no check sees an empty file
    }

    /** Removes the second record as a copy from a damaged leader would, so that only the other replicas show the lack. */
    private static void leaveHoleWithoutTrace(Path data, RoomId room) throws IOException {
        Path block = blockOf(data, room);
        byte[] bytes = Files.readAllBytes(block);
        ByteBuffer records = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int second = records.getInt(0) & Integer.MAX_VALUE;
        int length = records.getInt(second) & Integer.MAX_VALUE;
        System.arraycopy(bytes, second + length, bytes, second, bytes.length - second - length);
        Files.write(block, Arrays.copyOf(bytes, bytes.length - length));
        Files.delete(block.resolveSibling("index.db"));
        Files.delete(data.resolve("jetstream/stopped.list"));
    }

    private String file(String name) {
        return scenario.directory(name + ".unibus").toString();
    }

    private String run(int exitCode, Path data, String... command) {
        List<String> arguments = Stream.concat(Stream.of(command), Stream.of("--data-dir", data.toString()))
                .toList();
        Unibus.Result result = scenario.unibus().run(scenario.unibus().builder(arguments), HangLimit.DURATION);
        assertThat(result.exitCode()).as("%s: %s", arguments, result).isEqualTo(exitCode);
        return result.output();
    }
}
