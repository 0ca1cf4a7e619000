package io.unibus.cli.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.call.ServiceScene;
import io.unibus.client.BusRoom;
import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.port.PortService;
import io.unibus.gateway.port.RemotePort;
import io.unibus.gateway.port.TcpExposure;
import io.unibus.gateway.port.TcpListener;
import io.unibus.gateway.port.TcpTarget;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testing.TestBus;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests TCP ports between real sockets. Bob exposes, and Carol connects. */
final class TcpPortIT {
    @RegisterExtension
    static final TestBus BUS = new TestBus();

    private static List<BusRoom> team = List.of();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path state;
    private List<BusRoom> rooms = team;
    private String name = "";
    private int port;
    private boolean admitsAnyOrigin;

    private record Ends(Socket client, Socket server) {}

    private record Exposed(ServerSocket server, ServiceHandle offer) {}

    TcpPortIT(@TempDir Path state) {
        this.state = state;
    }

    @BeforeAll
    static void makeRoom() {
        team = BUS.room("ports", "Alice", "Bob", "Carol");
    }

    @BeforeEach
    void chooseName(TestInfo test) {
        name = Integer.toHexString(test.getDisplayName().hashCode());
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
    }

    @Test
    void eitherSideSpeaksFirstAndClosesItsHalfFirst() throws Exception {
        ServerSocket server = exposeAndListen(offer());
        Ends one = connect(server);
        transfer(one.server, one.client);
        transfer(one.client, one.server);
        Ends two = connect(server);
        transfer(two.client, two.server);
        transfer(two.server, two.client);

        assertThat(log)
                .hasSize(4)
                .anyMatch(line -> line.matches("Carol \\(U\\w+\\) connected"))
                .anyMatch(line -> line.contains(one.client.getLocalPort() + " connected to " + name + " of Bob"));
    }

    @Test
    void resetArrivesAsAResetAfterTheLastBytes() throws Exception {
        ServerSocket server = exposeAndListen(offer());
        Ends one = connect(server);
        one.server.getOutputStream().write(7);
        reset(one.server);
        assertThat(one.client.getInputStream().read()).isEqualTo(7);
        assertReset(one.client);

        Ends two = connect(server);
        reset(two.client);
        assertReset(two.server);
    }

    @Test
    void resetDuringAnUploadIsNoOrderlyEnd() throws Exception {
        ServerSocket server = exposeAndListen(offer());
        for (int round = 0; round < 20; round++) {
            OutgoingCall call = own(rooms.get(2)
                    .call(CallRequest.to("tcp/" + name).halfClose().bytes(MessageType.BYTES, new byte[8 << 20])));
            Socket accepted = server.accept();
            accepted.getInputStream().skipNBytes(100_000);
            reset(accepted);
            assertThatThrownBy(call::bytes).hasMessageContaining("has reset");
        }
    }

    @Test
    void slowReadersStopTheirSendersAndARemovalStillEndsAll() throws Exception {
        rooms = BUS.room("removal", "Olga", "Paul", "Rita");
        ServerSocket server = exposeAndListen(offer());
        Ends stalled = connect(server);
        AtomicLong written = new AtomicLong();
        List<Future<?>> floods = List.of(flood(stalled.client, written), flood(stalled.server, written));
        for (long before = -1; written.get() == 0 || written.get() != before; Thread.sleep(300)) {
            before = written.get();
            assertThat(before).isLessThan(200 << 20);
        }
        Ends idle = connect(server);

        long begin = System.nanoTime();
        rooms.get(0).remove(BUS.profile("Rita").identity().endpoint());

        assertReset(idle.server);
        assertReset(idle.client);
        for (Future<?> flood : floods) {
            assertThatThrownBy(() -> flood.get(HangLimit.SECONDS, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(SocketException.class);
        }
        // Silence alone would end the call after 30 s.
        FullTier.requireWithin(
                "the end after a removal", Duration.ofNanos(System.nanoTime() - begin), Duration.ofSeconds(20));
        awaitLog("member");
    }

    @Test
    void stalledCallsShareAWindowAndStopNoOther() throws Exception {
        ServerSocket server = exposeAndListen(offer());
        own(rooms.get(1).serve(ServiceOffer.named("deaf").concurrency(64), call -> {
            call.finish();
            new CountDownLatch(1).await();
        }));
        List<OutgoingCall> calls = Stream.generate(
                        () -> own(rooms.get(2).call(CallRequest.to("deaf").halfClose())))
                .limit(33)
                .toList();
        calls.forEach(call -> assertThat(call.next()).isEmpty());
        calls.subList(0, 32).forEach(call -> call.send(MessageType.BYTES, new byte[1 << 20]));
        Future<?> beyond = threads.submit(() -> calls.get(32).send(MessageType.BYTES, new byte[1 << 20]));

        Ends ends = connect(server);
        transfer(ends.client, ends.server);
        assertThat(beyond).isNotDone();

        calls.subList(0, 32).forEach(OutgoingCall::cancel);
        beyond.get(HangLimit.MILLIS, TimeUnit.MILLISECONDS);
    }

    @Test
    void memberWhoFillsTheBuffersLosesItsOwnCalls() throws Exception {
        CountDownLatch mayRead = new CountDownLatch(1);
        own(rooms.get(1).serve(offer().bufferLimit(9 << 19), call -> {
            call.send("taken");
            mayRead.await();
            call.reply(String.valueOf(call.bytes().length));
        }));
        Semaphore shed = new Semaphore(0);
        List<OutgoingCall> calls = Stream.of(0, 2, 2, 2, 2, 2, 2)
                .map(member ->
                        own(rooms.get(member).call(CallRequest.to("tcp/" + name).waitForWorker(true))))
                .toList();
        for (OutgoingCall call : calls) {
            assertThat(call.next()).isPresent();
            call.whenFailed(failure ->
                    shed.release(failure instanceof CallException e && e.code().equals("overloaded") ? 1 : 0));
            call.send(MessageType.BYTES, new byte[1 << 20]);
        }

        assertThat(shed.tryAcquire(3, HangLimit.MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        mayRead.countDown();
        calls.get(0).finish();
        assertThat(calls.get(0).text()).isEqualTo("1048576");
    }

    @Test
    void memberOutsideAllowReachesNothing() throws Exception {
        ServerSocket server =
                exposeAndListen(offer().allow(BUS.profile("Alice").identity().endpoint()));
        assertRefused("--allow");
        server.setSoTimeout(1);
        assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void requestOfAForeignWebPageReachesTheServerOnlyIfAnyOriginMay() throws Exception {
        ServerSocket server = exposeAndListen(offer());
        Ends page = request(server, "https://example.com");
        assertReset(page.client);
        assertReset(page.server);
        awaitLog("--any-origin");
        assertThat(request(server, "app://local").server.getInputStream().read())
                .isEqualTo('P');

        admitsAnyOrigin = true;
        listen();
        assertThat(request(server, "https://example.com")
                        .server
                        .getInputStream()
                        .read())
                .isEqualTo('P');
    }

    private Ends request(ServerSocket server, String origin) throws IOException {
        Ends ends = connect(server);
        String head = "POST / HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nOrigin: " + origin + "\r\n\r\n";
        ends.client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        return ends;
    }

    @Test
    void stoppedServerIsReported() throws Exception {
        exposeAndListen(offer()).close();
        assertRefused("accepts no connection");
        awaitLog("cannot connect Carol");
    }

    @Test
    void fullExposureRefuses() throws Exception {
        var unused = connect(exposeAndListen(offer().concurrency(1)));
        assertRefused("reached its connection limit");
    }

    @Test
    void fullListenerRefuses() throws Exception {
        own(rooms.get(1).serve(offer().concurrency(1_024), call -> new CountDownLatch(1).await()));
        listen();
        for (int i = 0; i < PortService.MAX_CONNECTIONS; i++) {
            var unused = client();
        }
        assertRefused("512 connections are open already");
    }

    @Test
    void listenerStaysWithItsInstanceAndThenWithItsMember() throws Exception {
        Exposed first = expose(rooms.get(1), offer());
        listen();
        Exposed second = expose(BUS.connect("Bob").room(rooms.get(1).id()), offer());
        Exposed stranger = expose(rooms.get(0), offer());
        await(() -> offers() == 3);
        for (int i = 0; i < 10; i++) {
            var unused = connect(first.server);
        }

        first.offer.close();
        var unused = connect(second.server);
        awaitLog("another instance");

        second.offer.close();
        assertRefused("is offered by Alice");
        assertThatThrownBy(this::listen).hasMessageContaining("--from");
        listen(BUS.profile("Alice").identity().endpoint());
        unused = connect(stranger.server);
    }

    @Test
    void commandsCarryAConnectionAndResetItWhenTheyStop() throws Exception {
        ServiceScene scene = own(new ServiceScene());
        ServerSocket server = server();
        Process connect = scene.start("alice", "port connect team db --from Bob");
        Process expose = scene.start("bob", "port expose team db --allow Alice 127.0.0.1:" + server.getLocalPort());
        assertThat(lineAfter("serving ", expose)).isEqualTo("db in team");
        assertThat(lineAfter("unibus: db is a TCP port", connect)).contains("checks no token");
        port = Integer.parseInt(lineAfter("listening on 127.0.0.1:", connect));
        Ends ends = connect(server);

        expose.toHandle().destroy();
        assertReset(ends.client);
        assertReset(ends.server);
        connect.toHandle().destroy();
        assertThat(List.of(ServiceScene.exitCode(expose), ServiceScene.exitCode(connect)))
                .containsOnly(0);

        assertThat(scene.run("alice", "port connect team db --listen 0.0.0.0:0").err())
                .contains("not a loopback address");
        assertThat(scene.run("bob", "port expose team db 5432").err()).contains("HOST:PORT");
    }

    private static String lineAfter(String start, Process process) {
        return process.errorReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow()
                .substring(start.length());
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    private ServiceOffer offer() {
        return ServiceOffer.named("tcp/" + name);
    }

    private ServerSocket server() throws IOException {
        ServerSocket server = own(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        server.setSoTimeout(HangLimit.MILLIS);
        return server;
    }

    private Exposed expose(BusRoom room, ServiceOffer offer) throws IOException {
        ServerSocket server = server();
        return new Exposed(
                server,
                own(room.serve(
                        offer, own(new TcpExposure(new TcpTarget("localhost", server.getLocalPort()), log::add)))));
    }

    private long offers() {
        return rooms.get(2).present().stream()
                .flatMap(instance -> instance.services().stream())
                .filter(service -> service.name().equals("tcp/" + name))
                .count();
    }

    private void listen(Endpoint... from) throws Exception {
        BusRoom room = rooms.get(2);
        await(() -> offers() > 0);
        RemotePort remote = RemotePort.find(room, name, List.of(from), state, log::add);
        port = own(TcpListener.start(LoopbackAddress.parse("127.0.0.1:0"), remote, admitsAnyOrigin, log::add))
                .address()
                .socketAddress()
                .getPort();
    }

    private ServerSocket exposeAndListen(ServiceOffer offer) throws Exception {
        ServerSocket server = expose(rooms.get(1), offer).server;
        listen();
        return server;
    }

    private Socket client() throws IOException {
        Socket client = own(new Socket(InetAddress.getLoopbackAddress(), port));
        client.setSoTimeout(HangLimit.MILLIS);
        return client;
    }

    /** Returns a connection over which the server has greeted. */
    private Ends connect(ServerSocket server) throws IOException {
        Ends ends = new Ends(client(), own(server.accept()));
        ends.server.setSoTimeout(HangLimit.MILLIS);
        ends.server.getOutputStream().write(1);
        assertThat(ends.client.getInputStream().read()).isEqualTo(1);
        return ends;
    }

    /** Sends more than a window, and ends that direction. */
    private void transfer(Socket from, Socket to) throws Exception {
        byte[] bytes = new byte[1_500_000];
        new Random(1).nextBytes(bytes);
        Future<byte[]> received = threads.submit(to.getInputStream()::readAllBytes);
        from.getOutputStream().write(bytes);
        from.shutdownOutput();
        assertThat(Arrays.mismatch(received.get(), bytes)).isEqualTo(-1);
    }

    private Future<?> flood(Socket socket, AtomicLong written) {
        byte[] bytes = new byte[1 << 16];
        return threads.submit(() -> {
            while (true) {
                socket.getOutputStream().write(bytes);
                written.addAndGet(bytes.length);
            }
        });
    }

    private static void reset(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read()).hasMessageContaining("reset");
    }

    private void assertRefused(String reason) throws InterruptedException {
        assertThatThrownBy(() -> client().getInputStream().read()).hasMessageContaining("reset");
        awaitLog(reason);
    }

    private void awaitLog(String text) throws InterruptedException {
        await(() -> log.stream().anyMatch(line -> line.contains(text)));
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        for (int waited = 0; !condition.getAsBoolean(); waited += 10) {
            assertThat(waited).as("the wait, with the log %s", log).isLessThan(HangLimit.MILLIS);
            Thread.sleep(10);
        }
    }
}
