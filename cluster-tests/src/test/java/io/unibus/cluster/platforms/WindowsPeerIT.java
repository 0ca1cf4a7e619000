package io.unibus.cluster.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.cluster.platforms.WindowsHost.Running;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a peer and the Java library work under Wine, against a node on Linux with {@code enforce} and TLS. */
final class WindowsPeerIT {
    private static final String TEXT = "Grüße 日本語 *.txt";

    /** The address at which a command listens. That of the node, which an error can name, has TLS. */
    private static final String ADDRESS = "(?<!https://)127\\.0\\.0\\.1:\\d+";

    @RegisterExtension
    static final Scenario scenario = new Scenario();

    private static final WindowsHost windows = new WindowsHost(scenario);

    @BeforeAll
    static void join() throws IOException {
        Path data = scenario.directory("data");
        scenario.aNode()
                .in(data)
                .with("--bus-auth", "enforce", "--tls", "auto")
                .start()
                .awaitReady();
        Files.writeString(scenario.directory("a.txt"), TEXT);
        run(
                "join",
                Unibus.runInProcess("invite", "--name=alice", "--admin", "--data-dir=" + data)
                        .strip());
        run("room", "create", "team", "--history=1h");
    }

    @AfterEach
    void endPrograms() {
        windows.close();
    }

    @Test
    void messageKeepsItsText() {
        run("send", "team", TEXT);

        assertThat(run("listen", "team", "--from=saved", "--else=all", "--until-end"))
                .contains(": " + TEXT + "\n");
    }

    @Test
    void bareJarRefusesWhatJavaHasChanged() {
        String jar = WindowsHost.pathOf(Unibus.jar());

        assertThat(refusal(windows.java("-jar", jar, "send", "team", "日本語"))).contains("code page");
        assertThat(refusal(windows.java("-jar", jar, "send", "team", "*.txt"))).contains("wildcard");
        assertThat(refusal(windows.java("-jar", jar, "send", "team", "2 * 3"))).contains("may have removed accents");
    }

    @Test
    void libraryAnswersCallsAndJobs() throws Exception {
        run("room", "create", "jobs", "--queue");
        Running bot = windows.startPiped(windows.program(WindowsBot.class));
        bot.await("ready");
        bot.await("more than case");

        assertThat(run("call", "team", "echo", TEXT)).isEqualTo(TEXT);
        assertThat(run("job", "submit", "jobs", "echo", "--wait", TEXT)).isEqualTo(TEXT);

        bot.process().getOutputStream().close();
        bot.awaitSuccess();
    }

    @Test
    void fileKeepsWhatWindowsAllowsOfItsName() throws IOException {
        Path copy = Files.writeString(scenario.directory("copy"), "old");
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-------"));

        run("file", "put", "team", "a.txt", "--name=日本語?.md");
        assertThat(run("file", "get", "team", "日本語?.md")).contains("日本語_.md");
        assertThat(run("file", "put", "team", "日本語_.md", "--json")).contains("\"日本語_.md\"");
        run("file", "get", "team", "日本語_.md", "-o", "copy");

        assertThat(Files.readString(copy)).isEqualTo(TEXT);
        assertPrivate("copy");
    }

    @Test
    void secretsArePrivate() throws IOException {
        run("identity", "new", "bob.seed");
        List.of("bob.seed", "config/unibus/default", "config/unibus/default.state")
                .forEach(WindowsPeerIT::assertPrivate);

        Path seed = Files.copy(scenario.directory("bob.seed"), scenario.directory("open.seed"));
        assertThat(run("identity", "show", "open.seed"))
                .as("with an entry for SYSTEM")
                .startsWith("U");
        Files.setPosixFilePermissions(seed, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(refusal(windows.unibus("identity", "show", "open.seed"))).contains("other users", "icacls");
    }

    @Test
    void gatewayAnswersOnItsPipes() throws IOException {
        Running gateway = windows.startPiped(windows.unibus("gateway", "--stdio"));
        gateway.type("{\"jsonrpc\":\"2.0\",\"id\":\"日本語\",\"method\":\"hello\",\"params\":{}}");
        gateway.await("\"日本語\",\"result\"");

        gateway.process().getOutputStream().close();
        gateway.awaitSuccess();
    }

    @Test
    void gatewayAndChatServeHttp() throws Exception {
        String gateway =
                start("gateway", "--http=127.0.0.1:0", "--token-file=token").await(ADDRESS);
        assertPrivate("token");
        fetch(request(gateway + "/rooms/team/messages")
                .header(
                        "Authorization",
                        "Bearer "
                                + Files.readString(scenario.directory("token")).strip())
                .POST(HttpRequest.BodyPublishers.ofString("over HTTP")));

        assertThat(fetch(request(start("chat").await(ADDRESS) + "/"))).contains("<html");
    }

    @Test
    void portServiceAndMcpReachALocalServer() throws Exception {
        String answer = "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{\"text\":\"日本語\"}}";
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        scenario.closeAfterwards(() -> server.stop(0));
        String target = "127.0.0.1:" + server.getAddress().getPort();

        start("port", "expose", "team", "web", target).await("serving web");
        assertThat(fetch(request(start("port", "connect", "team", "web", "--listen=127.0.0.1:0")
                        .await(ADDRESS))))
                .isEqualTo(answer);

        start("serve", "team", "ask", "--http=http://" + target).await("serving ask");
        assertThat(run("call", "team", "ask", "why")).isEqualTo(answer);

        start("mcp", "expose", "team", "wiki", "--http=http://" + target).await("exposing wiki");
        String relay = start("mcp", "connect", "team", "wiki", "--http=127.0.0.1:0", "--token-file=mcp.token")
                .await(ADDRESS);
        String large = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"ping\",\"params\":{\"text\":\"" + "x".repeat(200_000)
                + "\"}}";
        assertThat(fetch(request(relay + "/mcp")
                        .header(
                                "Authorization",
                                "Bearer "
                                        + Files.readString(scenario.directory("mcp.token"))
                                                .strip())
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(large))))
                .isEqualTo(answer);
    }

    @Test
    void mcpConnectReachesAServerOnLinux() throws IOException {
        Path profile = Files.copy(scenario.directory("config/unibus/default"), scenario.directory("on-linux"));
        Files.setPosixFilePermissions(profile, PosixFilePermissions.fromString("rw-------"));
        Running server = windows.start(scenario.unibus()
                .builder(List.of(
                        "mcp",
                        "expose",
                        "team",
                        "tools",
                        "--profile=" + profile,
                        "--",
                        "sed",
                        "-u",
                        "s/\"method\":\"initialize\",\"params\"/\"result\"/")));
        server.await("exposing tools");

        Running client = windows.startPiped(windows.unibus("mcp", "connect", "team", "tools"));
        client.type("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"initialize\",\"params\":{\"text\":\"日本語\"}}");
        client.await("\"result\".*日本語");

        client.process().getOutputStream().close();
        client.awaitSuccess();
        server.process().destroy();
        server.awaitSuccess();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"node", "test-node", "gateway --socket s", "serve team sum -- sort", "job step one -- sort"})
    void whatNeedsUnixNamesWsl(String command) {
        assertThat(refusal(windows.unibus(command.split(" ", -1)))).contains("WSL");
    }

    @Test
    void versionAndHelpNeedNoServer() {
        assertThat(run("version")).contains("no nats-server");
        assertThat(run("node", "--help")).contains("--data-dir");
    }

    /** Checks the mode, into which Wine turns an access control list. It gives a user's rights to the group too. */
    private static void assertPrivate(String name) {
        try {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(scenario.directory(name))))
                    .as(name)
                    .endsWith("---");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String run(String... arguments) {
        Unibus.Result result = scenario.unibus().run(windows.unibus(arguments), HangLimit.DURATION);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(result.errors()).doesNotContain("\tat ", "Java on Windows");
        return result.output();
    }

    private static String refusal(ProcessBuilder command) {
        Unibus.Result result = scenario.unibus().run(command, HangLimit.DURATION);
        assertThat(result.exitCode()).as(result.errors()).isIn(2, 78);
        assertThat(result.errors().lines().filter(line -> !line.startsWith("wine: ")))
                .hasSize(1);
        return result.errors();
    }

    private static Running start(String... arguments) throws IOException {
        return windows.start(windows.unibus(arguments));
    }

    private static HttpRequest.Builder request(String place) {
        return HttpRequest.newBuilder(URI.create("http://" + place))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(HangLimit.DURATION);
    }

    private static String fetch(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        return response.body();
    }
}
