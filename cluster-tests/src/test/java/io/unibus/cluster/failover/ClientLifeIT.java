package io.unibus.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.JavaCommand;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.QueueTraffic;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how a Java client lives through an outage, what it tells its listener, and how it ends. */
@SuppressWarnings("NullAway.Init")
final class ClientLifeIT {
    /** Longer than the client waits for a listener while it works. */
    private static final Duration SLOW = Duration.ofMillis(1_500);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity owner = Identity.generate(Randoms.secure(Settings.random()));
    private NodeProcess.Builder options;
    private NodeProcess node;
    private URI url;

    @BeforeEach
    void start() {
        String host = LoopbackNetwork.unused().host(1);
        options = scenario.aNode().http(host + ":8420").nats(host + ":4222").with("--bus-auth", "enforce");
        node = options.start();
        url = node.awaitReady().http();
        scenario.addAdmin(owner.endpoint());
    }

    @Test
    void workerOutlivesItsMainMethodAndARestartAndSaysOnceWhyItEnds() throws Exception {
        Path seed = scenario.directory("worker.seed");
        Identity identity = Identity.create(seed);
        scenario.addAdmin(identity.endpoint());
        Path log = scenario.logs().resolve("worker.txt");
        try (UnibusClient bus = client().connect()) {
            bus.createRoom(Optional.of(new Subject("chat")), RoomPolicy.DEFAULT).invite(identity.endpoint());
            BusRoom queue = bus.createRoom(Optional.of(new Subject("jobs")), QueueTraffic.POLICY);
            queue.invite(identity.endpoint());
            Process worker = startProgram(BareWorker.class, seed, log);
            String bad = queue.jobs()
                    .submit(JobRequest.to("echo").text("bad").attempts(1))
                    .id();
            awaitLine(log, "job " + bad + " (service echo, attempt 1) has failed");

            node.stop();
            Await.until("the outage", HangLimit.DURATION, () -> !bus.isConnected());
            options.start().awaitReady();
            Await.until("the connection", HangLimit.DURATION, bus::isConnected);
            awaitLine(log, "announced");
            assertThat(queue.jobs()
                            .submit("echo", "hi")
                            .await(HangLimit.DURATION)
                            .text())
                    .isEqualTo("hi");

            String data = node.dataDirectory().toString();
            Unibus.runInProcess("user", "revoke", identity.endpoint().nkey(), "--data-dir", data);
            assertThat(worker.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(log))
                    .containsOnlyOnce("the client has ended")
                    .contains("revoked");
        }
    }

    @Test
    void eventsOfASlowListenerPrecedeTheReturnOfConnectAndOfClose() {
        List<String> heard = new CopyOnWriteArrayList<>();
        UnibusClient bus = client().drainOnClose(HangLimit.DURATION)
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        Await.pause(SLOW);
                        heard.add("connected");
                    }

                    @Override
                    public void onHandlerFailed(RoomId room, Throwable failure) {
                        heard.add("failure begins");
                        Await.pause(SLOW.multipliedBy(2));
                        heard.add("failure ends");
                    }
                })
                .connect();
        try (bus) {
            assertThat(heard).containsExactly("connected");
            BusRoom room = bus.createRoom();
            room.subscribe(message -> {
                throw new IllegalStateException("as planned");
            });
            room.publish("hi").join();
            Await.until("the failure", HangLimit.DURATION, () -> heard.size() > 1);
        }

        assertThat(heard).containsExactly("connected", "failure begins", "failure ends");
        assertThat(bus.isConnected()).isFalse();
    }

    @Test
    void listenerMayCloseItsClient() throws Exception {
        CompletableFuture<UnibusClient> bus = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        bus.complete(client().drainOnClose(HangLimit.DURATION.multipliedBy(2))
                .listener(new ClientListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        bus.join().close();
                        closed.complete(true);
                    }
                })
                .connect());
        scenario.closeAfterwards(bus.join());

        node.stop();

        assertThat(closed.get(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        bus.join().run();
    }

    @Test
    void listenerThatEndsTheProcessIsNotAwaitedByTheDrain() throws Exception {
        Path seed = scenario.directory("peer.seed");
        scenario.addAdmin(Identity.create(seed).endpoint());
        Path log = scenario.logs().resolve("peer.txt");
        Process peer = startProgram(ExitingPeer.class, seed, log);
        awaitLine(log, "ready");

        node.stop();

        assertThat(peer.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(peer.exitValue()).isEqualTo(ExitingPeer.EXIT_CODE);
    }

    @Test
    void jobThatFailsDuringTheDrainAtSigtermIsLogged() throws Exception {
        Path seed = scenario.directory("worker.seed");
        Identity identity = Identity.create(seed);
        scenario.addAdmin(identity.endpoint());
        Path log = scenario.logs().resolve("worker.txt");
        try (UnibusClient bus = client().connect()) {
            BusRoom queue = bus.createRoom(Optional.of(new Subject("jobs")), QueueTraffic.POLICY);
            queue.invite(identity.endpoint());
            String id = queue.jobs().submit("late", "").id();
            Process worker = startProgram(DrainingWorker.class, seed, log);
            awaitLine(log, "working");

            worker.destroy();

            assertThat(worker.waitFor(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readString(log)).containsSubsequence(id, "has failed", "no such customer");
        }
    }

    private Process startProgram(Class<?> program, Path seed, Path log) throws IOException {
        Process process = new ProcessBuilder(JavaCommand.of(program, url.toString(), seed.toString()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        scenario.closeAfterwards(() -> process.destroyForcibly().waitFor(HangLimit.SECONDS, TimeUnit.SECONDS));
        return process;
    }

    private UnibusClientBuilder client() {
        return UnibusClient.builder(url).identity(owner).stateless();
    }

    private static void awaitLine(Path log, String text) {
        Await.until(text, HangLimit.DURATION, () -> {
            try {
                return Files.readString(log).contains(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
