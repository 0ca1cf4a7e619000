package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.ClusterNetwork;
import io.unibus.cluster.Http;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.Proc;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.cluster.Workers;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code bin/unibus-cluster}, which runs a cluster on one machine to try it out. */
final class ClusterScriptIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int USAGE = 2;
    private static final int UNAVAILABLE = 69;
    private static final int TRY_AGAIN = 75;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final LoopbackNetwork network = LoopbackNetwork.unused();

    @Test
    void nodesAreStartedKilledStoppedAndStartedAgain() {
        Unibus.Result up = cluster("up");
        assertThat(up.exitCode()).as(up.errors()).isZero();
        assertThat(up.output()).contains("node1: node ready", "node2: node ready", "node3: node ready");
        assertThat(isReady(3)).isTrue();

        assertThat(cluster("kill", "3", "--host").output()).contains("killed node3");
        assertThat(Proc.serversOf(data(3))).isEmpty();
        assertThat(cluster("status").output()).contains("node1 runs, pid ", "node3 does not run", "UNIBUS_rooms");
        assertThat(cluster("stop", "2").exitCode()).isZero();
        assertThat(cluster("start", "3").exitCode()).as("two of three").isZero();
        assertThat(cluster("up").output()).contains("node1 runs already", "node2: node ready");

        Unibus.Result down = cluster("down");
        assertThat(down.exitCode()).as(down.errors()).isZero();
        assertThat(down.output()).contains("rm -r ");
        assertThat(data(1)).exists();
    }

    @Test
    void rollLosesNoMessageAndNoNodeMayStopWhileAReplicaIsMissing() {
        assertThat(cluster("up").exitCode()).isZero();
        Identity admin = Identity.generate(Randoms.secure(Settings.random()));
        assertThat(on(1, "user", "add", admin.endpoint().nkey(), "--handle", "admin", "--admin")
                        .exitCode())
                .isZero();
        try (UnibusClient client =
                        UnibusClient.builder(url(1)).identity(admin).stateless().connect();
                Workers workers = new Workers()) {
            RoomPolicy kept = RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 32L << 20));
            BusRoom room = client.room(client.createRoom(Optional.empty(), kept).id());
            Queue<String> received = new ConcurrentLinkedQueue<>();
            room.subscribe(From.beginning(), message -> received.add(message.text()));
            List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            AtomicBoolean done = new AtomicBoolean();
            workers.begin(() -> {
                while (!done.get()) {
                    receipts.add(room.publish(String.valueOf(receipts.size())));
                    Await.pause(Duration.ofMillis(20));
                }
            });

            Unibus.Result rolled = cluster("roll");
            System.out.print(rolled.errors() + rolled.output());
            assertThat(rolled.exitCode()).as(rolled.errors()).isZero();
            assertThat(rolled.output()).contains("node1: node ready", "node2: node ready", "node3: node ready");
            for (int node = 1; node <= 3; node++) {
                assertThat(reasonsAgainstStopping(node)).as("under messages").isEmpty();
            }
            requireNoStopWithoutNode3();

            done.set(true);
            workers.awaitEnd();
            assertThat(receipts)
                    .allSatisfy(
                            receipt -> assertThat(receipt).succeedsWithin(LIMIT).matches(Receipt::isStored));
            Await.until("all messages to arrive", LIMIT, () -> received.size() >= receipts.size());
            assertThat(received)
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, receipts.size())
                            .mapToObj(String::valueOf)
                            .toList());
            System.out.printf("ClusterScriptIT: %d messages, each stored and received once%n", receipts.size());
        }
        cluster("kill", "2", "--host");
        cluster("kill", "3", "--host");
        Await.until(
                "the quorum to be lost", LIMIT, () -> !isReady(1) && status(1).startsWith("NO QUORUM: "));
        assertThat(reasonsAgainstStopping(1)).isNotEmpty();
        System.out.print(status(1));
        assertThat(cluster("down").exitCode()).isZero();
    }

    private void requireNoStopWithoutNode3() {
        cluster("kill", "3", "--host");
        assertThat(reasonsAgainstStopping(2)).as("at once").isNotEmpty();
        Await.until(
                "the history to have a leader",
                LIMIT,
                () -> reasonsAgainstStopping(3).isEmpty());
        Unibus.Result refused = on(1, "cluster", "safe-to-stop");
        assertThat(refused.exitCode()).isEqualTo(TRY_AGAIN);
        assertThat(refused.output()).contains("NOT safe to stop node1", "The history of room", "node3 is missing");
        assertThat(on(1, "cluster", "safe-to-stop", "node4").errors()).contains("node-not-found");
        Await.until("the status to show the history", LIMIT, () -> status(1).contains("HISTORY OF"));
        String status = status(1);
        System.out.print(refused.output() + status);
        assertThat(status).startsWith("DEGRADED: ").contains("Node node3 does not answer.");

        assertThat(cluster("start", "3").exitCode()).isZero();
        assertThat(on(1, "cluster", "safe-to-stop", "node2", "--wait").exitCode())
                .isZero();
        Await.until("the cluster to be healthy", LIMIT, () -> status(1).startsWith("HEALTHY: "));
    }

    private List<String> reasonsAgainstStopping(int node) {
        Http.Answer answer = Http.getAsOperator(url(1), data(1), "/nodes/node" + node + "/safe-to-stop");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.json().strings("reasons");
    }

    private String status(int node) {
        return on(node, "status").output();
    }

    private Unibus.Result on(int node, String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.addAll(List.of("--data-dir", data(node).toString()));
        return scenario.unibus().run(scenario.unibus().builder(words), LIMIT);
    }

    /** Two nodes of a new cluster would wait for the third for ever. */
    @Test
    void nothingIsLeftRunningWhenOneNodeCannotStart() throws IOException {
        Files.createDirectories(data(2).getParent());
        Files.writeString(data(2), "no directory");
        Unibus.Result up = cluster("up");
        assertThat(up.exitCode()).as(up.errors()).isEqualTo(UNAVAILABLE);
        assertThat(up.errors()).contains("node2 ended before it was ready", data(2).toString());
        assertThatNothingRuns();
    }

    @Test
    void nothingIsStartedWhereAnotherProcessListens() throws IOException {
        try (ServerSocket taken =
                new ServerSocket(ClusterNetwork.NATS_PORT, 1, InetAddress.getByName(network.host(2)))) {
            Unibus.Result up = cluster("up");
            assertThat(up.exitCode()).as(up.errors()).isEqualTo(UNAVAILABLE);
            assertThat(up.errors()).contains("listens on " + network.host(2) + ":" + taken.getLocalPort() + ":");
        }
        assertThat(data(1)).doesNotExist();
    }

    private void assertThatNothingRuns() {
        for (int node = 1; node <= 3; node++) {
            assertThat(Proc.serversOf(data(node))).isEmpty();
        }
        assertThat(cluster("down").output()).contains("node1 does not run", "node3 does not run");
    }

    @Test
    void badInputIsRefusedWithTheUsage() {
        for (List<String> bad : List.of(
                List.<String>of(),
                List.of("upp"),
                List.of("kill"),
                List.of("kill", "4"),
                List.of("kill", "1", "--hard"),
                List.of("up", "1"),
                List.of("roll", "1"),
                List.of("status", "1"),
                List.of("stop", "1", "2"))) {
            Unibus.Result refused = cluster(bad.toArray(String[]::new));
            assertThat(refused.exitCode()).as("exit code of %s", bad).isEqualTo(USAGE);
            assertThat(refused.errors()).contains("usage: ");
        }
        assertThat(cluster("status").exitCode()).as("nothing runs").isEqualTo(UNAVAILABLE);
        assertThat(cluster("roll").errors()).contains("nothing was restarted");
        assertThat(cluster("kill", "1").output()).contains("node1 does not run");
    }

    private boolean isReady(int node) {
        return Http.isReady(url(node));
    }

    private URI url(int node) {
        return URI.create("http://" + network.host(node) + ":" + ClusterNetwork.HTTP_PORT);
    }

    private Path data(int node) {
        return scenario.directory("try").resolve("node" + node).resolve("data");
    }

    private Unibus.Result cluster(String... arguments) {
        ProcessBuilder builder = scenario.unibus().builder(List.of(arguments));
        builder.command().set(0, Unibus.root().resolve("bin/unibus-cluster").toString());
        builder.environment()
                .put("UNIBUS_CLUSTER_DIR", scenario.directory("try").toString());
        builder.environment().put("UNIBUS_CLUSTER_NETWORK", network.host(1).replaceAll("\\.1$", ""));
        return scenario.unibus().run(builder, LIMIT);
    }
}
