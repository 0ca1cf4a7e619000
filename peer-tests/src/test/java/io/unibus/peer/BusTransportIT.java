package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UnreachableException;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a client chooses between the bus's port and {@code /bus}. */
@SuppressWarnings({"NullAway.Init", "try"})
final class BusTransportIT {
    private static TestNode node;

    /** A node of another bus, with the same name. */
    private static TestNode stranger;

    private static BusNode listed;

    /** Holds a port at which nobody listens. */
    private static Socket unused;

    private static URI refused;

    private final BlockingQueue<String> servers = new LinkedBlockingQueue<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        unused = new Socket();
        unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        refused = URI.create("nats://127.0.0.1:" + unused.getLocalPort());
        node = TestNode.start(directory.resolve("a"), Map.of(NodeOption.NATS_NAMES, refused.getAuthority()));
        stranger = TestNode.start(directory.resolve("b"), Map.of());
        listed = node.client(Identity.generate(new SecureRandom())).nodes().get(0);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
        stranger.close();
        unused.close();
    }

    @Test
    void namesOfThePortAreAnnouncedAndItsOwnAddressStillServes() throws Exception {
        assertThat(listed.nats()).isEqualTo(refused);
        try (UnibusClient client = builder(node.http()).connect()) {
            assertThat(nextServer()).isEqualTo(node.bus());
        }
    }

    @Test
    void messagesOfAllSizesPassTheWebSocket() throws Exception {
        try (UnibusClient sender = builder(node.http()).onlyWebSocket().connect();
                UnibusClient receiver = builder(node.http()).onlyWebSocket().connect()) {
            assertThat(nextServer()).isEqualTo("ws://" + node.http().getAuthority() + "/bus");
            BusRoom room = sender.createRoom();
            room.invite(receiver.endpoint());
            BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
            receiver.room(room.id()).subscribe(message -> received.add(message.bytes()));
            for (int size : new int[] {0, 1, 1_000, 65_536, 900_001}) {
                byte[] data = new byte[size];
                new Random(size).nextBytes(data);
                var unusedReceipt = room.publish(MessageType.BYTES, data);
                assertThat(received.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo(data);
            }
        }
    }

    @Test
    void commandSendsThroughAForwardingThatLeavesOutThePort(@TempDir Path directory) throws IOException {
        Identity.create(directory.resolve("a.seed"));
        try (ForwardingFront front = announcing(refused)) {
            String options = " --url " + front.url() + " --identity " + directory.resolve("a.seed");
            for (String command :
                    List.of("room create jobs", "send jobs hello", "send jobs again --transport websocket")) {
                CommandRun run = CommandRun.of(command + options);
                assertThat(run.exitCode()).as(run.err()).isZero();
            }
        }
    }

    @Test
    void serverOfAnotherBusWithTheSameNameIsPassedOver() throws Exception {
        try (ForwardingFront front = announcing(URI.create(stranger.bus()));
                UnibusClient client = builder(front.url()).connect()) {
            assertThat(nextServer()).isEqualTo(front.webSocket());
        }
    }

    @Test
    void silentPortsDelayLittleAndNoReconnect() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            URI[] ports = Stream.of("nats://127.0.0.1:", "tls://127.0.0.1:", "nats://localhost:")
                    .map(start -> URI.create(start + silent.getLocalPort()))
                    .toArray(URI[]::new);
            long begin = System.nanoTime();
            try (ForwardingFront front = announcing(ports);
                    UnibusClient client = builder(front.url()).connect()) {
                assertThat(nextServer()).isEqualTo(front.webSocket());
                Duration limitsOfAllPorts = Duration.ofSeconds(6);
                FullTier.requireWithin("the connection", Duration.ofNanos(System.nanoTime() - begin), limitsOfAllPorts);
                for (URI port : ports) {
                    try (Socket givenUp = silent.accept()) {
                        assertThat(endsWithoutAByte(givenUp)).as("%s", port).isTrue();
                    }
                }

                front.cut();

                assertThat(nextServer()).isEqualTo(front.webSocket());
                silent.setSoTimeout(1);
                assertThatIOException().isThrownBy(silent::accept);
            }
        }
    }

    @Test
    void nodeWithoutWebSocketAndIdIsReachedAtItsPort() throws Exception {
        try (ForwardingFront front = withoutWebSocket(URI.create(node.bus()));
                UnibusClient client = builder(front.url()).connect()) {
            assertThat(nextServer()).isEqualTo(node.bus());
        }
    }

    @Test
    void failureNamesEachAddressWithItsReason() throws IOException {
        try (ForwardingFront front = withoutWebSocket(refused)) {
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(builder(front.url())::connect)
                    .withMessageContainingAll(
                            refused + " (Connection refused", front.webSocket() + " (it answers 404", "--nats-names");
        }
    }

    @Test
    void forcedPortIsNotReplacedByTheWebSocket() throws IOException {
        try (ForwardingFront front = announcing(refused)) {
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(builder(front.url()).onlyNatsPort()::connect)
                    .withMessageNotContaining("ws:");
        }
    }

    /** Accepts a reset too, with which jnats ends a connection whose own time limit is over before the race. */
    private static boolean endsWithoutAByte(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** Returns a front whose node announces these ports, and a URL that does not lead to it. */
    private static ForwardingFront announcing(URI... ports) throws IOException {
        BusNode seen = new BusNode(
                listed.name(), stranger.http(), ports[0], List.of(ports).subList(1, ports.length), listed.serverId());
        return new ForwardingFront(node.http(), /* passesWebSockets= */ true, List.of(seen));
    }

    /** Returns a front that passes no WebSocket, and whose node announces this port without the id of its server. */
    private static ForwardingFront withoutWebSocket(URI port) throws IOException {
        URI http = URI.create("http://" + refused.getAuthority());
        BusNode seen = new BusNode(listed.name(), http, port, List.of(), Optional.empty());
        return new ForwardingFront(node.http(), /* passesWebSockets= */ false, List.of(seen));
    }

    private UnibusClientBuilder builder(URI url) {
        return UnibusClient.builder(url)
                .identity(Identity.generate(new SecureRandom()))
                .stateless()
                .listener(new ClientListener() {
                    @Override
                    public void onConnected(String server) {
                        servers.add(server);
                    }
                });
    }

    private String nextServer() throws InterruptedException {
        return Optional.ofNullable(servers.poll(HangLimit.SECONDS, TimeUnit.SECONDS))
                .orElseThrow();
    }
}
