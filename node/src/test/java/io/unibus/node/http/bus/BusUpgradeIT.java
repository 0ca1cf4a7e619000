package io.unibus.node.http.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.RawWebSocket;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.config.BusAuth;
import io.unibus.node.http.HttpServer;
import io.unibus.node.http.RawConnection;
import io.unibus.node.http.ServerParts;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.protocol.JsonObject;
import io.unibus.store.MemoryStore;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code /bus} over real sockets, with one child for all tests, and small limits. */
class BusUpgradeIT {
    private static final Duration SHORT = Duration.ofMillis(400);
    private static final Duration LONG = Duration.ofHours(1);
    private static final HttpLimits IMPATIENT = new HttpLimits(LONG, LONG, SHORT, LONG, SHORT, LONG);
    private static final String CONNECT = "CONNECT {\"verbose\":false}";
    private static final int MESSAGE_BYTES = 100_000;

    @SuppressWarnings("NullAway.Init")
    private static ServerParts parts;

    private final List<RawWebSocket> clients = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private HttpServer server;

    @BeforeAll
    static void startBus(@TempDir Path dataDir) {
        parts = new ServerParts(
                new MemoryStore(), dataDir, new HostPort("127.0.0.1", 0), List.of("bus.example"), BusAuth.OFF);
        parts.bus.start();
    }

    @AfterAll
    static void stopBus() {
        parts.bus.close();
    }

    private void start(HttpLimits limits, SpliceBudget budget) {
        server = parts.server(limits, LONG, budget);
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        for (RawWebSocket client : clients) {
            client.close();
        }
        server.close();
        await(() -> parts.bus.relayed().count() == 0);
    }

    private RawWebSocket open(String... fields) throws IOException {
        RawWebSocket client = RawWebSocket.to(URI.create(server.url()), fields);
        clients.add(client);
        return client;
    }

    private RawWebSocket loggedIn() throws IOException {
        RawWebSocket client = open();
        assertThat(client.say(CONNECT)).isEqualTo("PONG");
        return client;
    }

    private static void await(BooleanSupplier condition) {
        Polling.everyMillis(2).await("a condition", condition::getAsBoolean);
    }

    @Test
    void answerAcceptsTheKeyAndNoExtension() throws IOException {
        start(HttpLimits.DEFAULT, new SpliceBudget());

        assertThat(open("Sec-WebSocket-Extensions: permessage-deflate").answer())
                .contains("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=") // RFC 6455, section 1.3
                .doesNotContain("deflate");
    }

    @Test
    void otherRequestsAreToldWhatThePathIs() throws IOException {
        start(HttpLimits.DEFAULT, new SpliceBudget());
        String key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";
        String valid = "GET /bus HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" + key
                + "Sec-WebSocket-Version: 13\r\n\r\n";

        for (String request : List.of(
                valid.replace("Upgrade: websocket\r\n", ""),
                valid.replace("HTTP/1.1", "HTTP/1.0"),
                valid.replace("GET", "HEAD"),
                valid.replace(key, ""),
                valid.replace(": 13", ": 8"),
                valid.replace("Connection: Upgrade", "Connection: close"),
                valid.replace(key, key + "Content-Length: 1\r\n") + "x")) {
            try (RawConnection connection = RawConnection.to(server.url())) {
                assertThat(connection.send(request).readAll()).as(request).contains(" 426 Upgrade Required\r\n");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:8420, http://127.0.0.1:8420, 101",
        "localhost:9000, http://localhost:9000, 101",
        "bus.example, https://bus.example, 101",
        "bus.example, https://bus.example:8443, 403",
        "bus.example, https://other.example, 403",
        "127.0.0.1:8420, http://127.0.0.1:5173, 403",
        "127.0.0.1:8420, null, 403",
        "rebound.example:8420, http://rebound.example:8420, 421"
    })
    void onlyTheNodesOwnPagesMayConnect(String host, String origin, int status) throws IOException {
        start(HttpLimits.DEFAULT, new SpliceBudget());

        try (RawWebSocket page =
                RawWebSocket.over(RawWebSocket.socketTo(URI.create(server.url())), host, "Origin: " + origin)) {
            assertThat(page.status()).isEqualTo(status);
        }
    }

    @Test
    void reboundNameIsRefusedWhereAnyHostIsAllowed(@TempDir Path unused) throws IOException {
        server = new ServerParts(new MemoryStore(), unused, new HostPort("0.0.0.0", 0), List.of(), BusAuth.OFF)
                .server(HttpLimits.DEFAULT);
        server.start();
        URI url = URI.create(server.url());
        String host = "rebound.example:" + url.getPort();

        try (RawWebSocket page = RawWebSocket.over(RawWebSocket.socketTo(url), host, "Origin: http://" + host)) {
            assertThat(page.answer()).contains(" 403 ", "origin-not-allowed");
        }
    }

    @Test
    void connectionsAreLimitedInAllAndByAddress() throws Exception {
        start(HttpLimits.DEFAULT, new SpliceBudget(3, 1));
        RawWebSocket first = open("X-Forwarded-For: 192.0.2.1");

        assertThat(open("X-Forwarded-For: 192.0.2.1").answer()).contains(" 429 ", "too-many-connections");
        assertThat(open("X-Forwarded-For: 192.0.2.2").status()).isEqualTo(101);
        assertThat(open().status()).isEqualTo(101);
        assertThat(parts.metrics.scrape()).contains("unibus_bus_websocket_connections 3.0");
        assertThat(open().answer()).contains(" 503 ", "too many connections");

        first.close();
        await(() -> parts.bus.relayed().count() == 2);
        assertThat(open("X-Forwarded-For: 192.0.2.1").status()).isEqualTo(101);
    }

    @Test
    void addressIsFoundByTheIdOfTheConnection() throws IOException {
        start(HttpLimits.DEFAULT, new SpliceBudget());
        JsonObject info = JsonObject.parse(open("X-Forwarded-For: 192.0.2.9", "X-Forwarded-For: 192.0.2.1")
                .info()
                .getBytes(StandardCharsets.UTF_8));

        assertThat(parts.bus
                        .relayed()
                        .addressOf(new ConnectionId(info.requiredString("server_id"), info.requiredLong("client_id"))))
                .contains(InetAddress.getByName("192.0.2.1"));
    }

    @Test
    void readerThatPausesGetsEverything() throws Exception {
        start(HttpLimits.DEFAULT, new SpliceBudget());
        RawWebSocket reader = loggedIn();
        assertThat(reader.say("SUB news 1")).isEqualTo("PONG");

        List<String> sent = publish(30);

        for (String message : sent) {
            assertThat(reader.next()).isEqualTo("MSG news 1 " + MESSAGE_BYTES);
            assertThat(reader.next()).isEqualTo(message);
        }
    }

    @Test
    void readerThatStopsIsClosed() throws Exception {
        start(IMPATIENT, new SpliceBudget());
        RawWebSocket quiet = loggedIn();
        assertThat(loggedIn().say("SUB news 1")).isEqualTo("PONG");

        publish(30);

        await(() -> parts.bus.relayed().count() == 1);
        assertThat(quiet.say("SUB other 1"))
                .as("quiet for longer than HTTP allows")
                .isEqualTo("PONG");
        assertThat(quiet.say("SUB other 2")).isEqualTo("PONG");
    }

    /** Publishes more than the sockets between the child and a reader hold. */
    private List<String> publish(int messages) throws IOException {
        List<String> sent = new ArrayList<>();
        Random random = new Random(1);
        try (RawWebSocket writer = loggedIn()) {
            for (int i = 0; i < messages; i++) {
                byte[] bytes = new byte[MESSAGE_BYTES / 2];
                random.nextBytes(bytes);
                sent.add(HexFormat.of().formatHex(bytes));
                assertThat(writer.say("PUB news " + MESSAGE_BYTES + "\r\n" + sent.get(i)))
                        .isEqualTo("PONG");
            }
        }
        return sent;
    }

    @Test
    void clientThatOutstaysTheChildsCloseIsClosed() throws Exception {
        start(IMPATIENT, new SpliceBudget());
        RawWebSocket client = loggedIn();

        client.send("NONSENSE");
        client.awaitEnd();

        await(() -> parts.bus.relayed().count() == 0);
    }

    @Test
    void connectionsEndWithTheChildAndReachTheNextOne() throws Exception {
        start(HttpLimits.DEFAULT, new SpliceBudget(2, 2));
        RawWebSocket before = loggedIn();

        synchronized (parts.bus.child().storeGuard().damage()) { // the check before the next start waits for this
            parts.bus.child().restart("by a test");
            before.awaitEnd();
            before.close();
            await(() -> parts.bus.child().serverId().isEmpty());
            for (int i = 0; i < 3; i++) {
                assertThat(open().answer()).contains(" 503 ", "does not answer");
            }
        }

        await(parts.bus.child()::isReady);
        assertThat(loggedIn().say("SUB news 1")).isEqualTo("PONG");
    }

    @Test
    void stoppingTheServerEndsItsConnections() throws Exception {
        start(new HttpLimits(LONG, LONG, SHORT, LONG, LONG, LONG), new SpliceBudget());
        RawWebSocket client = loggedIn();

        CompletableFuture<Void> closing = CompletableFuture.runAsync(server::close, task -> new Thread(task).start());

        client.awaitEnd();
        assertThat(closing).succeedsWithin(HangLimit.DURATION);
    }
}
