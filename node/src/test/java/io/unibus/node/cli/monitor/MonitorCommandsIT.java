package io.unibus.node.cli.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.options.NodeAddress;
import io.unibus.cli.options.Peer;
import io.unibus.client.BrowserScript;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.loopback.OneTimeLink;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code unibus check} and {@code unibus console}, with a node that enforces logins. */
@SuppressWarnings("NullAway.Init")
class MonitorCommandsIT {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static TestNode node;
    private static Identity alice;
    private static Identity bob;
    private static UnibusClient client;
    private static RoomId room;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.BUS_AUTH, "enforce"));
        alice = Identity.create(directory.resolve("alice.seed"));
        bob = Identity.create(directory.resolve("bob.seed"));
        node.addUser(alice, "alice", UserRole.ADMIN);
        node.addUser(bob, "bob-1", UserRole.MEMBER); // a search also looks into the random keys, which have no dash
        client = UnibusClient.builder(node.http()).identity(bob).stateless().connect();
        room = client.createRoom(Optional.of(new Subject("team")), RoomPolicy.DEFAULT)
                .id();
        for (int i = 0; i < 20; i++) {
            client.room(room).publish("hello").join();
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void checkAgreesWithTheVerdict() throws Exception {
        CommandRun run = CommandRun.of("check --data-dir " + directory.resolve("data"));

        // A nearly full disk of this machine is a true warning.
        String verdict = json(send("GET", node.http() + "/status", "Accept", "application/json"))
                .object("health")
                .orElseThrow()
                .requiredString("verdict");
        assertThat(run.out()).matches("UNIBUS \\w+ - node-1: " + verdict + "\\. .* \\| peers=1 users=2 rooms=1 .*\n");
        assertThat(run.exitCode() == 0).isEqualTo(verdict.equals("healthy"));
    }

    @Test
    void checkIsUnknownWhenItIsSetUpWrongly() {
        for (String words : List.of("--nope", "--timeout soon", "--identity " + directory.resolve("missing"))) {
            CommandRun run = CommandRun.of("check --url " + node.http() + " " + words);

            assertThat(run.out()).startsWith("UNIBUS UNKNOWN - ").hasLineCount(1);
            assertThat(run.exitCode()).isEqualTo(3);
        }
    }

    @Test
    void checkIsCriticalForASilentOrStoppedNode() throws IOException {
        try (LoopbackServer silent = serve(exchange -> new CountDownLatch(1).await())) {
            assertThat(CommandRun.of("check --timeout 1s --url " + silent.url()))
                    .isEqualTo(new CommandRun(2, "UNIBUS CRITICAL - no answer from the node within 1 s\n", ""));
        }
        assertThat(CommandRun.of("check --data-dir " + directory).exitCode()).isEqualTo(2);
    }

    @Test
    void consoleTellsAMemberThatItIsForAdmins() {
        CommandRun run = CommandRun.of("console --url " + node.http() + " --identity " + directory.resolve("bob.seed"));

        assertThat(run.err()).contains("the console is for admins");
        assertThat(run.exitCode()).isEqualTo(1);
    }

    @Test
    void consoleOnlyReadsItsOwnPathsForItsOwnBrowser() throws Exception {
        try (Console console = new Console(node.http())) {
            String status = console.server.url() + "/status";
            String key = console.logIn();

            assertThat(console.get("/status", key).statusCode()).isEqualTo(200);
            assertThat(send("GET", status, "Accept", "*/*").statusCode()).isEqualTo(401);
            assertThat(console.get("/status", console.token()).statusCode()).isEqualTo(401);
            assertThat(send("GET", status, "Authorization", key, "Origin", "http://localhost:1")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(send("POST", status, "Authorization", key).statusCode()).isEqualTo(405);
            assertThat(console.get("/users", key).statusCode()).isEqualTo(404);
            assertThat(console.get("/console/../users", key).statusCode()).isEqualTo(404);
            assertThat(console.get("/console/audit?before=x", key).statusCode()).isEqualTo(400);
        }
    }

    @Test
    void consoleTakesNoPageFromANodeAndGoesOnWithoutIt() throws Exception {
        byte[] status = ("{\"urls\":[\"" + node.http() + "\"],\"x\":\"<script>\"}").getBytes(UTF_8);
        LoopbackServer faulty = serve(exchange -> exchange.respond(200, "text/html", status));
        try (Console console = new Console(URI.create(faulty.url()))) {
            String key = console.logIn();
            HttpResponse<byte[]> page = console.get("/", key);
            assertThat(new String(page.body(), UTF_8))
                    .contains("console/page/main.js")
                    .doesNotContain("<script>");
            assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                    .contains("script-src 'self'");
            assertThat(console.get("/status", key).headers().firstValue("Content-Type"))
                    .hasValue("application/json");

            faulty.close();

            assertThat(json(console.get("/console/activity", key)).string("node"))
                    .hasValue("node-1");
        } finally {
            faulty.close();
        }
    }

    @Test
    void consoleShowsTheTrafficOfPeersAndTheNamesInTheAuditLog() throws Exception {
        try (Console console = new Console(node.http())) {
            String key = console.logIn();
            List<JsonObject> samples = List.of();
            while (samples.stream()
                            .mapToLong(it -> it.number("messages_in").orElse(0L))
                            .sum()
                    < 20) {
                Thread.sleep(100); // until the node's next sample
                samples = json(console.get("/console/activity", key)).objects("samples");
            }
            assertThat(samples.get(samples.size() - 1).number("connections")).hasValue(1L);

            JsonObject audit = json(console.get("/console/audit?q=Bob-1", key));
            assertThat(audit.objects("lines"))
                    .map(line -> line.requiredString("what"))
                    .contains("room-created");
            assertThat(audit.stringMap("handles"))
                    .isEqualTo(Map.of(bob.endpoint().nkey(), "bob-1"));
            assertThat(audit.stringMap("subjects")).isEqualTo(Map.of(room.value(), "team"));
        }
    }

    @Test
    void consoleOnTheHostNeedsNoAdminAndFollowsARestart(@TempDir Path data) {
        HostReader reader = new HostReader(data);
        for (int start = 0; start < 2; start++) {
            try (TestNode empty = TestNode.start(data, Map.of(NodeOption.BUS_AUTH, "enforce"))) {
                assertThat(JsonObject.parseAnswer(reader.get("/overview/users")).objects("users"))
                        .isEmpty();
                assertThat(new String(reader.get("/status"), UTF_8))
                        .contains(empty.http().toString());
            }
            assertThatThrownBy(() -> reader.get("/status")).hasMessageContaining("no node runs");
        }
        assertThat(CommandRun.of("console --data-dir " + directory).err()).contains("no node runs in");
    }

    @Test
    void linkOfTheConsoleAdmitsOneBrowser() throws Exception {
        BrowserScript script = BrowserScript.install(Path.of("src/test/browser/console-link.mjs"));
        try (Console console = new Console(node.http())) {
            script.run(console.link.to(console.server.url()));
        }
    }

    private static LoopbackServer serve(LoopbackServer.Handler handler) throws IOException {
        return LoopbackServer.start(
                LoopbackAddress.parse("127.0.0.1:0"), LoopbackServer.Limits.ofBody(0), exchange -> {}, handler);
    }

    private static HttpResponse<byte[]> send(String method, String url, String... headers) throws Exception {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .headers(headers)
                        .timeout(HangLimit.DURATION)
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    private static JsonObject json(HttpResponse<byte[]> answer) {
        assertThat(answer.statusCode()).as(new String(answer.body(), UTF_8)).isEqualTo(200);
        return JsonObject.parseAnswer(answer.body());
    }

    /** The server of Alice's {@code unibus console}. */
    private static final class Console implements AutoCloseable {
        final OneTimeLink link = new OneTimeLink("unibus console");
        final LoopbackServer server;

        Console(URI url) throws IOException {
            NodeAddress address = new NodeAddress(url, url, Optional.empty(), List.of());
            Peer admin = new Peer(alice, Optional.empty(), address, () -> directory);
            server = serve(new ConsoleProxy(new AdminReader(admin)::get, link));
        }

        String token() {
            return link.to("").replace("/#token=", "Bearer ");
        }

        String logIn() throws Exception {
            return "Bearer "
                    + json(send("POST", server.url() + "/api/login", "Authorization", token()))
                            .requiredString("key");
        }

        HttpResponse<byte[]> get(String path, String key) throws Exception {
            return send("GET", server.url() + path, "Authorization", key);
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
