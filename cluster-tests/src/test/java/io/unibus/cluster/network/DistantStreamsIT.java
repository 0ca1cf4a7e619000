package io.unibus.cluster.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.RawHistory;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Command;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests rooms, histories, queues and files with default time limits, and round trips of 600 ms between all nodes. */
@Tag("alone")
final class DistantStreamsIT {
    private static final HistoryPolicy KEPT = new HistoryPolicy(Duration.ofHours(1), 16L << 20);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity owner = Identity.generate(Randoms.secure(Settings.random()));

    @Test
    void eachNodeReadsWhatOneHasWritten() throws IOException {
        Cluster cluster = scenario.aCluster()
                .withPartitions()
                .with("--history-streams", "1")
                .prepare();
        useCubic(cluster);
        cluster.start();
        cluster.awaitReady();
        cluster.awaitReplicas(cluster.size());
        UnibusClient writer = connect(cluster.node(1));
        cluster.slowAll();

        BusRoom own = roomWithMessage(writer);
        BusRoom shared = roomWithMessage(writer);
        assertThat(RawHistory.isShared(cluster.node(1).client(owner), shared.id()))
                .isTrue();
        BusRoom queue = writer.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withQueue(KEPT));
        queue.values().put("name", "value");
        own.files().put("file", new ByteArrayInputStream(new byte[] {7}));

        for (ClusterNode node : cluster.nodes()) {
            UnibusClient reader = connect(node);
            for (BusRoom room : List.of(own, shared)) {
                try (MessageHistory history = reader.room(room.id()).history(From.beginning())) {
                    assertThat(history.iterator().next().text()).isEqualTo("first");
                }
            }
            assertThat(reader.room(queue.id()).values().get("name")).isPresent();
            try (InputStream file = reader.room(own.id()).files().open("file")) {
                assertThat(file.readAllBytes()).containsExactly(7);
            }
        }
        cluster.heal();
    }

    /** Follows the manual for distant hosts. A namespace inherits the machine's congestion control, which can be BBR. */
    private static void useCubic(Cluster cluster) {
        ClusterNetwork network = cluster.network();
        for (ClusterNode node : cluster.nodes()) {
            for (ClusterNode other : cluster.others(node)) {
                String host = network.clusterAddress(other.number()).split(":", -1)[0];
                List<String> command = new ArrayList<>(network.on(node.number()));
                command.addAll(List.of("ip", "route", "add", host, "dev", "eth0", "congctl", "cubic"));
                Command.run(command);
            }
        }
    }

    private static BusRoom roomWithMessage(UnibusClient client) {
        BusRoom room = client.createRoom(Optional.empty(), RoomPolicy.DEFAULT.withHistory(KEPT));
        assertThat(room.publish("first")).succeedsWithin(HangLimit.DURATION).isEqualTo(new Receipt(OptionalLong.of(1)));
        return room;
    }

    private UnibusClient connect(ClusterNode node) {
        UnibusClient client =
                UnibusClient.builder(node.url()).identity(owner).stateless().connect();
        scenario.closeAfterwards(client);
        return client;
    }
}
