package io.unibus.cluster.failover;

import static io.nats.client.support.JsonValueUtils.readArray;
import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readObject;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.client.file.FileUpload;
import io.unibus.client.file.RoomFiles;
import io.unibus.client.file.StoredFile;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node which has missed much of a history fetches it over a slow link without breaking its routes, and that an upload breaks none either. */
@Tag("alone")
final class CatchUpIT {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int LINK_MEGABITS = 50;
    private static final int UPLOAD_MEGABITS = 100;
    private static final int UPLOAD_BYTES = 48 << 20;
    private static final int MESSAGE_BYTES = 256 << 10;
    private static final long MISSED_BYTES = 128L << 20;
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 2 * MISSED_BYTES));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void routesStayOpenWhileANodeCatchesUpOverASlowLink() {
        Cluster cluster = scenario.aCluster().withPartitions().start().awaitReady();
        ClusterNode late = cluster.node(3);
        Connection server = ControlLogin.toSystem(late.nats(), cluster.key()); // comes back with its server
        scenario.closeAfterwards(server);
        fillHistoryWithout(late, cluster);

        late.throttle(LINK_MEGABITS);
        late.start();
        awaitStored(server, late, MESSAGE_BYTES);
        List<Long> routes = awaitRoutes(server, late);
        Duration taken = awaitStored(server, late, MISSED_BYTES);

        System.out.printf("CatchUpIT: caught up in %d ms%n", taken.toMillis());
        assertThat(awaitRoutes(server, late)).as("the ids of the routes").isEqualTo(routes);
        cluster.awaitRecovered();

        cluster.nodes().forEach(node -> node.throttle(UPLOAD_MEGABITS));
        uploadBesideMessages(cluster);
        assertThat(awaitRoutes(server, late))
                .as("the ids of the routes after an upload")
                .isEqualTo(routes);
    }

    private static void uploadBesideMessages(Cluster cluster) {
        try (UnibusClient client = connect(cluster)) {
            BusRoom other = client.createRoom(Optional.empty(), KEPT);
            assertThat(other.publish("before")).succeedsWithin(HangLimit.DURATION);
            RoomFiles files = client.createRoom().files();
            CompletableFuture<StoredFile> upload =
                    CompletableFuture.supplyAsync(() -> files.put(FileUpload.of("large", new byte[UPLOAD_BYTES])));
            List<Long> millis = new ArrayList<>();
            do {
                long begin = System.nanoTime();
                assertThat(other.publish("meanwhile")).succeedsWithin(HangLimit.DURATION);
                millis.add((System.nanoTime() - begin) / 1_000_000);
                Await.pause(Duration.ofMillis(20));
            } while (!upload.isDone());
            assertThat(upload.join().size()).isEqualTo(UPLOAD_BYTES);
            Collections.sort(millis);
            System.out.printf(
                    "CatchUpIT: %d receipts during an upload, p99 %d ms%n",
                    millis.size(), millis.get(millis.size() * 99 / 100));
        }
    }

    private static UnibusClient connect(Cluster cluster) {
        return UnibusClient.builder(cluster.node(1).url())
                .identity(Identity.generate(Randoms.secure(Settings.random())))
                .stateless()
                .connect();
    }

    private static void fillHistoryWithout(ClusterNode late, Cluster cluster) {
        try (UnibusClient client = connect(cluster)) {
            BusRoom room = client.createRoom(Optional.empty(), KEPT);
            assertThat(room.publish("before")).succeedsWithin(HangLimit.DURATION);
            late.stop();
            String message = "x".repeat(MESSAGE_BYTES);
            for (long sent = 0; sent < MISSED_BYTES; sent += MESSAGE_BYTES) {
                assertThat(room.publish(message))
                        .succeedsWithin(HangLimit.DURATION)
                        .matches(Receipt::isStored);
            }
        }
    }

    private static Duration awaitStored(Connection server, ClusterNode node, long bytes) {
        return Await.until(
                node + " to store " + bytes + " bytes",
                HangLimit.DURATION,
                () -> ask(server, node, "JSZ")
                        .filter(report -> readLong(report, "bytes", 0) >= bytes)
                        .isPresent());
    }

    /** Returns the ids of the connections to both other servers. A route that reconnects gets a new id. */
    private static List<Long> awaitRoutes(Connection server, ClusterNode node) {
        return Await.value(
                "both routes of " + node,
                HangLimit.DURATION,
                () -> ask(server, node, "ROUTEZ")
                        .map(report -> readArray(report, "routes").stream()
                                .map(route -> readLong(route, "rid", 0))
                                .sorted()
                                .toList())
                        .filter(ids -> ids.size() == 2));
    }

    /** Returns a report of a node's own server; empty if it does not answer. */
    private static Optional<JsonValue> ask(Connection server, ClusterNode node, String report) {
        Await.pause(POLL);
        byte[] filter = ("{\"server_name\":\"" + node.name() + "\"}").getBytes(UTF_8);
        try {
            return Optional.ofNullable(server.request("$SYS.REQ.SERVER.PING." + report, filter, Duration.ofSeconds(1)))
                    .map(Message::getData)
                    .map(json -> readObject(JsonParser.parseUnchecked(json), "data"));
        } catch (IllegalStateException notConnected) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
