package io.unibus.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.host.HostToken;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an address grants no names. The requests are like those of another user of the host, or of a forwarder's client. */
@SuppressWarnings("NullAway.Init")
final class HostTokenIT {
    private static final Identity ADMIN = Identity.generate(new SecureRandom());
    private static final Identity MEMBER = Identity.generate(new SecureRandom());
    private static final Identity STRANGER = Identity.generate(new SecureRandom());

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory.resolve("data"), Map.of(NodeOption.BUS_AUTH, "enforce"));
        node.addUser(ADMIN, "alice", UserRole.ADMIN);
        node.addUser(MEMBER, "bob", UserRole.MEMBER);
        assertThatThrownBy(() -> getAs(STRANGER, "/rooms")).isInstanceOf(ProblemException.class); // leaves a denial
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static List<String> operatorPaths() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/unibus/node/http/routes/routes.txt")).stream()
                .filter(route -> route.endsWith(" operator"))
                .map(route -> route.split(" ", -1)[1].replace("{node}", "node-1"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("operatorPaths")
    void namesNeedTheTokenOrAnAdmin(String path) throws IOException {
        RawConnection.Response refused = get(node, path, "");

        assertThat(refused.status()).isEqualTo(401);
        assertThat(refused.body()).contains("--data-dir", "host.token");
        assertThat(get(node, path, HostToken.generate(new SecureRandom()).authorization())
                        .status())
                .isEqualTo(401);
        assertThatThrownBy(() -> getAs(MEMBER, path))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.status()).isEqualTo(403));
        assertThat(get(node, path, tokenOf(node)).status()).isEqualTo(200);
        assertThat(getAs(ADMIN, path)).isNotEmpty();
    }

    @Test
    void tokenOpensNoRouteOfUsers() throws IOException {
        assertThat(get(node, "/users", tokenOf(node)).status()).isEqualTo(401);
    }

    @Test
    void statusNamesOnlyToOperators() throws IOException {
        String denied = STRANGER.endpoint().nkey();

        for (String open : List.of(get(node, "/status", "").body(), getAs(MEMBER, "/status"))) {
            assertThat(open).contains("\"verdict\"", "\"names_withheld\":true").doesNotContain(denied);
        }
        for (String whole : List.of(get(node, "/status", tokenOf(node)).body(), getAs(ADMIN, "/status"))) {
            assertThat(whole).contains(denied).doesNotContain("names_withheld");
        }
    }

    @Test
    void anotherUserStillGetsTheVerdictAndTheMetrics() throws IOException {
        assertThat(CommandRun.of("check --url " + node.http()).out()).contains("users=2");
        assertThat(CommandRun.of("status --url " + node.http()).out()).contains("The node withholds names.");
        assertThat(get(node, "/metrics", "").body())
                .contains("unibus_ready")
                .doesNotContain(STRANGER.endpoint().nkey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"status --denials", "peers", "peers --url http://localhost:PORT", "cluster safe-to-stop"})
    void commandsFindTheToken(String command) {
        CommandRun run = CommandRun.of(
                command.replace("PORT", Integer.toString(node.http().getPort())) + " --data-dir " + node.dataDir());

        assertThat(run.err()).isEmpty();
        assertThat(run.out()).isNotEmpty().doesNotContain("withholds");
    }

    @Test
    void commandsShowTheTokenToNoOtherServer() throws IOException {
        List<Optional<String>> shown = new CopyOnWriteArrayList<>();
        try (LoopbackServer other = LoopbackServer.start(
                LoopbackAddress.parse("127.0.0.1:0"), LoopbackServer.Limits.ofBody(0), exchange -> {}, exchange -> {
                    shown.add(exchange.header("Authorization"));
                    exchange.respond(200, "application/json", "{}".getBytes(UTF_8));
                })) {
            CommandRun.of("peers --url " + other.url() + " --data-dir " + node.dataDir());
        }

        assertThat(shown).containsExactly(Optional.empty());
    }

    @Test
    void tokenIsPrivateAndIsNotReadThroughALink(@TempDir Path other) throws IOException {
        Path file = node.dataDir().resolve("host.token");
        Files.createSymbolicLink(other.resolve("host.token"), file);

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(HostToken.findIn(other)).isEmpty();
    }

    @Test
    void tokenEndsWithItsNodeAndIsNeededInEveryMode(@TempDir Path data) throws IOException {
        String earlier = "";
        for (String mode : List.of("off", "soft")) {
            try (TestNode open = TestNode.start(data, Map.of(NodeOption.BUS_AUTH, mode))) {
                assertThat(get(open, "/overview/users", earlier).status()).isEqualTo(401);
                earlier = tokenOf(open);
                assertThat(get(open, "/overview/users", earlier).status()).isEqualTo(200);
            }
            assertThat(data.resolve("host.token")).doesNotExist();
        }
    }

    private static String tokenOf(TestNode node) {
        return HostToken.findIn(node.dataDir()).orElseThrow().authorization();
    }

    private static String getAs(Identity caller, String path) {
        return new String(node.client(caller).request("GET", path, new byte[0]), UTF_8);
    }

    private static RawConnection.Response get(TestNode node, String path, String authorization) throws IOException {
        String field = authorization.isEmpty() ? "" : "Authorization: " + authorization + "\r\n";
        try (RawConnection connection = RawConnection.to(node.http().toString())) {
            return connection
                    .send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + field + "\r\n")
                    .read();
        }
    }
}
