package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.RawWebSocket;
import io.unibus.client.Rooms;
import io.unibus.node.TestNode;
import io.unibus.node.bus.keys.ClusterAuthority;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code /bus} of one node with TLS and bus-auth {@code enforce}. */
class WebSocketBusIT {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int FREE_FAILURES = 10;

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @SuppressWarnings("NullAway.Init")
    private static SSLContext trust;

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(
                dataDir,
                Map.of(
                        NodeOption.BUS_AUTH, "enforce",
                        NodeOption.TLS, "auto",
                        NodeOption.BUS_ORIGINS, "HTTPS://app.example:443/, http://localhost:5173"));
        trust = ClusterAuthority.of(ClusterKey.loadExisting(dataDir.resolve("cluster.key")))
                .issue("client", List.of("127.0.0.1"), new SecureRandom())
                .context();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Identity newUser() {
        Identity identity = Identity.generate(new SecureRandom());
        node.addUser(identity, "user-" + identity.endpoint().nkey().substring(40), UserRole.MEMBER);
        return identity;
    }

    private static RawWebSocket open(String... fields) throws IOException {
        URI url = node.http();
        return RawWebSocket.over(
                trust.getSocketFactory().createSocket(RawWebSocket.socketTo(url), url.getHost(), url.getPort(), true),
                url.getAuthority(),
                fields);
    }

    private static void createRoom(Identity owner, String subject) {
        new Rooms(ControlPlaneClient.of(node.http(), owner, Optional.of(trust)), owner)
                .create(Optional.of(new Subject(subject)), new RoomPolicy(false));
    }

    @Test
    void jnatsLogsInAndGetsMessagesOfAnySize() throws Exception {
        Identity alice = newUser();
        createRoom(alice, "team.sizes");
        Connection connection = Nats.connect(new Options.Builder()
                .server("wss://" + node.http().getAuthority() + "/bus")
                .sslContext(trust)
                .authHandler(BusClient.login(alice, nonce -> nonce))
                .connectionTimeout(HangLimit.DURATION)
                .errorListener(new ErrorListener() {})
                .noReconnect()
                .build());
        try {
            Subscription echo = connection.subscribe("team.sizes");
            Random random = new Random(1);
            for (int size : List.of(0, 1, 125, 65_536, 900_000)) {
                byte[] data = new byte[size];
                random.nextBytes(data);
                connection.publish("team.sizes", data);
                assertThat(echo.nextMessage(HangLimit.DURATION).getData()).isEqualTo(data);
            }
        } finally {
            connection.close();
        }
    }

    @Test
    void readerThatPausesGetsEverythingThroughTls() throws IOException {
        Identity alice = newUser();
        createRoom(alice, "team.pause");
        String message = "x".repeat(100_000);
        try (RawWebSocket client = open()) {
            assertThat(client.logIn(alice)).isEqualTo("PONG");
            client.send("SUB team.pause 1");
            for (int i = 10; i < 40; i++) {
                client.send("PUB team.pause " + (message.length() + 2) + "\r\n" + i + message);
            }
            for (int i = 10; i < 40; i++) {
                assertThat(client.next()).startsWith("MSG team.pause");
                assertThat(client.next()).isEqualTo(i + message);
            }
        }
    }

    @Test
    void infoNamesNoOtherServerAndNoSecondTls() throws IOException {
        try (RawWebSocket client = open()) {
            assertThat(client.info()).contains("\"nonce\"").doesNotContain("connect_urls", "tls_");
        }
    }

    @Test
    void revocationClosesTheConnectionWithinASecond() throws IOException {
        Identity bob = newUser();
        try (RawWebSocket client = open()) {
            assertThat(client.logIn(bob)).isEqualTo("PONG");

            node.revoke(bob);
            long revoked = System.nanoTime();
            client.awaitEnd();

            Duration taken = Duration.ofNanos(System.nanoTime() - revoked);
            FullTier.requireWithin("the revocation", taken, SECOND);
        }
        try (RawWebSocket again = open()) {
            assertThat(again.logIn(bob)).contains("Authorization Violation");
        }
    }

    @Test
    void grantReachesTheOpenConnection() throws IOException {
        Identity carol = newUser();
        try (RawWebSocket client = open()) {
            assertThat(client.logIn(carol)).isEqualTo("PONG");
            assertThat(maySubscribe(client, "team.new")).isFalse();

            createRoom(carol, "team.new");

            Polling.everyMillis(10).await("the grant", () -> maySubscribe(client, "team.new"));
        }
    }

    private static boolean maySubscribe(RawWebSocket client, String subject) throws IOException {
        String answer = client.say("SUB " + subject + " 1");
        if (!answer.equals("PONG")) {
            assertThat(answer).contains("Permissions Violation");
            assertThat(client.next()).isEqualTo("PONG");
        }
        return answer.equals("PONG");
    }

    @Test
    void failedLoginsDelayOnlyTheirOwnAddress() throws IOException {
        for (int i = 0; i < FREE_FAILURES; i++) {
            timeOfRefusal("192.0.2.1");
        }

        // A delayed refusal is never quick, whereas a busy machine may slow any other.
        AtomicInteger other = new AtomicInteger(1);
        Polling.everyMillis(1)
                .await(
                        "a quick refusal of another address",
                        () -> timeOfRefusal("192.0.2." + other.incrementAndGet())
                                        .compareTo(SECOND)
                                < 0);
        assertThat(timeOfRefusal("192.0.2.1")).isGreaterThanOrEqualTo(SECOND);
    }

    private static Duration timeOfRefusal(String address) throws IOException {
        Identity stranger = Identity.generate(new SecureRandom());
        try (RawWebSocket client = open("X-Forwarded-For: " + address)) {
            long begin = System.nanoTime();
            assertThat(client.logIn(stranger)).contains("Authorization Violation");
            return Duration.ofNanos(System.nanoTime() - begin);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://app.example, 101",
        "http://localhost:5173, 101",
        "https://NODE, 101",
        "http://NODE, 403",
        "http://app.example, 403",
        "https://app.example.other.example, 403"
    })
    void pagesOfConfiguredSitesMayConnect(String origin, int status) throws IOException {
        try (RawWebSocket page =
                open("Origin: " + origin.replace("NODE", node.http().getAuthority()))) {
            assertThat(page.status()).isEqualTo(status);
        }
    }

    @Test
    void childsOwnPortAdmitsNoPageAndNoStranger() throws IOException {
        URI inner;
        try (RawWebSocket client = open()) {
            JsonObject info = JsonObject.parse(client.info().getBytes(StandardCharsets.UTF_8));
            assertThat(info.requiredString("host")).isEqualTo("127.0.0.1");
            inner = URI.create("http://127.0.0.1:" + info.requiredLong("port"));
        }
        try (RawWebSocket page = RawWebSocket.to(inner, "Origin: " + inner);
                RawWebSocket stranger = RawWebSocket.to(inner)) {
            assertThat(page.status()).isEqualTo(403);
            assertThat(stranger.say("CONNECT {\"verbose\":false}")).contains("Authorization Violation");
        }
    }
}
