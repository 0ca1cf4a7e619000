package io.unibus.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.cli.program.FatalException;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.host.DataDirectory;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who counts as this host on a node with a public name. The test's requests look like those through a TCP forwarder. */
@SuppressWarnings("NullAway.Init")
final class AdminListenerIT {
    private static final String TOKEN = "0123456789abcdef".repeat(4);

    @TempDir
    static Path directory;

    private static Path data;
    private static TestNode node;
    private static URI adminListener;
    private static Identity admin;
    private static Identity member;

    @BeforeAll
    static void start() throws IOException {
        Path token = Files.writeString(directory.resolve("metrics.token"), TOKEN);
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        data = directory.resolve("data");
        node = TestNode.start(
                data,
                Map.of(
                        NodeOption.BUS_AUTH, "enforce",
                        NodeOption.HTTP_NAMES, "bus.example",
                        NodeOption.METRICS_TOKEN, token.toString()));
        adminListener = URI.create(DataDirectory.findRunning(data)
                .flatMap(DataDirectory.RunningNode::admin)
                .orElseThrow());
        admin = Identity.create(directory.resolve("admin.seed"));
        member = Identity.create(directory.resolve("member.seed"));
        node.addUser(admin, "alice", UserRole.ADMIN);
        node.addUser(member, "bob", UserRole.MEMBER);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** Returns a path for each route that the golden file opens to this host. */
    static List<String> hostPaths() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/unibus/node/http/routes/routes.txt")).stream()
                .filter(route -> route.endsWith(" loopback-or-operator"))
                .map(route -> route.split(" ", -1)[1])
                .toList();
    }

    @ParameterizedTest
    @MethodSource("hostPaths")
    void publicPortNeedsTheSignatureOfAnAdmin(String path) throws IOException {
        for (String host : List.of("localhost", node.http().getAuthority(), adminListener.getAuthority())) {
            RawConnection.Response refused = get(node.http(), path, "Host: " + host);

            assertThat(refused.status()).as(host).isEqualTo(401);
            assertThat(refused.body()).contains("signature-missing", "On the node's host");
        }
        assertThatThrownBy(() -> node.client(member).request("GET", path, new byte[0]))
                .isInstanceOfSatisfying(
                        ProblemException.class, e -> assertThat(e.status()).isEqualTo(403));
        assertThat(node.client(admin).request("GET", path, new byte[0])).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("hostPaths")
    void adminListenerServesTheHostButNoProxy(String path) throws IOException {
        assertThat(get(adminListener, path, "Host: localhost").status()).isEqualTo(200);
        assertThat(get(adminListener, path, "Host: localhost", "Via: 1.1 proxy").status())
                .isEqualTo(401);
    }

    @Test
    void publicPortServesHealthChecksAndScrapersWithTheToken() throws IOException {
        assertThat(get(node.http(), "/livez", "Host: localhost").status()).isEqualTo(200);
        assertThat(get(node.http(), "/readyz", "Host: localhost").status()).isEqualTo(200);
        assertThat(get(node.http(), "/metrics", "Host: localhost", "Authorization: Bearer " + TOKEN)
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "peers", "invite --name carol"})
    void commandsOnTheHostNeedNoIdentity(String command) {
        CommandRun run = CommandRun.of(command + " --data-dir " + data);

        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void commandWithAUrlOfItsOwnNodeFindsTheAdminListenerAndTheToken() {
        for (URI url : List.of(node.http(), adminListener)) {
            CommandRun run = CommandRun.of("peers --url " + url + " --data-dir " + data);

            assertThat(run.exitCode()).as(run.err()).isZero();
        }
    }

    @Test
    void peerOnTheHostPassesOnThePublicPort() {
        CommandRun run = CommandRun.of(
                "invite --name dave --identity " + directory.resolve("admin.seed") + " --data-dir " + data);

        assertThat(run.err()).contains(node.http().toString()).doesNotContain(adminListener.toString());
    }

    @Test
    void checkOnTheHostNeedsNoIdentity() {
        assertThat(CommandRun.of("check --data-dir " + data).out()).contains("users=2");
    }

    @Test
    void adminAddressAloneClosesThePublicPortInAnyMode() throws IOException {
        try (TestNode open = TestNode.start(directory.resolve("open"), Map.of(NodeOption.ADMIN, "127.0.0.1:0"))) {
            assertThat(get(open.http(), "/status", "Host: localhost").status()).isEqualTo(401);
        }
    }

    @Test
    void adminAddressInUseIsReportedWithItsOption() {
        String taken = adminListener.getAuthority();

        assertThatThrownBy(() -> TestNode.start(directory.resolve("second"), Map.of(NodeOption.ADMIN, taken))
                        .close())
                .isInstanceOf(FatalException.class)
                .hasMessageContainingAll(taken, "--admin HOST:PORT");
    }

    private static RawConnection.Response get(URI listener, String path, String... fields) throws IOException {
        try (RawConnection connection = RawConnection.to(listener.toString())) {
            return connection
                    .send("GET " + path + " HTTP/1.1\r\n" + String.join("\r\n", fields) + "\r\n\r\n")
                    .read();
        }
    }
}
