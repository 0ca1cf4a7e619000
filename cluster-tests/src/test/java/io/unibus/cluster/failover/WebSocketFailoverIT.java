package io.unibus.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sender and a reader that reach the bus only through {@code /bus} lose the node that both were given. */
final class WebSocketFailoverIT {
    private static final int LINES_EACH_SIDE = 200;
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final List<String> said = new ArrayList<>();
    private final Queue<String> heard = new ConcurrentLinkedQueue<>();

    @Test
    void killedNodeUnderSendLosesNothing() throws Exception {
        Path seed = scenario.directory("alice.seed");
        Identity alice = Identity.create(seed);
        Identity bob = Identity.generate(Randoms.secure(Settings.random()));
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(alice.endpoint());
        ClusterNode victim = cluster.node(1);
        Await.until("the admin to be known", HangLimit.DURATION, () -> victim.knows(alice));
        ControlPlaneClient.of(victim.url(), alice)
                .addUser(new AddUserRequest(bob.endpoint(), new Handle("bob"), UserRole.MEMBER));
        cluster.awaitReplicas(3);
        try (UnibusClient reader = UnibusClient.builder(victim.url())
                .identity(bob)
                .stateless()
                .onlyWebSocket()
                .connect()) {
            BusRoom room = reader.createRoom(Optional.empty(), KEPT);
            room.invite(alice.endpoint());
            room.subscribe(From.beginning(), message -> heard.add(message.text()));
            Path errors = scenario.logs().resolve("send.err");
            ProcessBuilder command = scenario.unibus()
                    .builder(List.of(
                            "send",
                            "--url",
                            victim.url().toString(),
                            "--identity",
                            seed.toString(),
                            room.id().toString()))
                    .redirectError(errors.toFile());
            command.environment().put("UNIBUS_TRANSPORT", "websocket");
            Process send = command.start();
            try {
                try (PrintWriter lines = new PrintWriter(send.getOutputStream(), true, UTF_8)) {
                    sayUntilMoreAreHeard(lines);
                    victim.killHost();
                    sayUntilMoreAreHeard(lines);
                }
                assertThat(send.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
                assertThat(send.exitValue()).as(Files.readString(errors)).isZero();
            } finally {
                send.destroyForcibly();
            }
            Await.until("all lines to be heard", HangLimit.DURATION, () -> heard.size() >= said.size());
            assertThat(heard).containsExactlyElementsOf(said);
        }
    }

    private void sayUntilMoreAreHeard(PrintWriter lines) {
        int goal = said.size() + LINES_EACH_SIDE;
        Await.until("new lines to be heard", HangLimit.DURATION, () -> {
            said.add("line " + said.size());
            lines.println(said.get(said.size() - 1));
            return heard.size() >= goal;
        });
    }
}
