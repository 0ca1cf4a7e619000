package io.unibus.cluster.servers;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.NodeJsProgram;
import io.unibus.client.RawWebSocket;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.CertificateIssuer;
import io.unibus.cluster.Command;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.cluster.Workers;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Signed requests and the bus through real reverse proxies, set up with the lines of {@code docs/operation/security.md}. */
final class ProxyIT {
    private static final String NAME = "bus.example";
    private static final String SUBJECT = "team.chat";
    private static final String CLAIMED = "192.0.2.66";
    private static final int PORT = 8443;
    private static final String SITE = NAME + ":" + PORT;
    /** The time after which nginx, by default, and haproxy, by the documented line, end a quiet connection. Caddy never does. */
    private static final Duration QUIET_LIMIT = Duration.ofSeconds(60);

    private static final Duration MARGIN = Duration.ofSeconds(10);
    private static final Duration STOP_GRACE = Duration.ofSeconds(10);

    /** A reverse proxy: the language of its lines on the page, and what makes them a whole configuration for this test. */
    private enum Proxy {
        NGINX("nginx", """
                daemon off;
                master_process off;
                pid DIRECTORY/nginx.pid;
                events {}
                http {
                    access_log off;
                    client_body_temp_path DIRECTORY/body;
                    proxy_temp_path DIRECTORY/proxy;
                    fastcgi_temp_path DIRECTORY/fastcgi;
                    uwsgi_temp_path DIRECTORY/uwsgi;
                    scgi_temp_path DIRECTORY/scgi;
                LINES
                }
                """, "listen 443", "listen ADDRESS", "-p", "DIRECTORY", "-e", "stderr", "-c", "CONFIGURATION"),
        CADDY(
                "caddyfile",
                """
                {
                    admin off
                    auto_https disable_redirects
                }
                LINES
                """,
                NAME + " {",
                NAME + ":" + PORT + """
                 {
                    bind HOST
                    tls DIRECTORY/fullchain.pem DIRECTORY/privkey.pem
                """,
                "run",
                "--adapter",
                "caddyfile",
                "--config",
                "CONFIGURATION"),
        HAPROXY("haproxy", """
                global
                    maxconn 100
                defaults
                    timeout connect 10s
                    timeout client 10s
                    timeout server 10s
                LINES
                """, "bind :443", "bind ADDRESS", "-db", "-f", "CONFIGURATION");

        private final String language;
        private final String configuration;
        private final String listener;
        private final String testListener;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> arguments;

        Proxy(String language, String configuration, String listener, String testListener, String... arguments) {
            this.language = language;
            this.configuration = configuration;
            this.listener = listener;
            this.testListener = testListener;
            this.arguments = List.of(arguments);
        }

        private String program() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @RegisterExtension
    static final Scenario scenario = new Scenario();

    private static Path directory;
    private static Path seed;
    private static Identity alice;
    private static Path authority;
    private static SSLContext trust;
    private static NodeProcess process;
    private static URI node;

    private final LoopbackNetwork network = LoopbackNetwork.unused();
    private final List<Process> proxies = new ArrayList<>();

    @BeforeAll
    static void startNode() throws IOException {
        CertificateIssuer issuer = CertificateIssuer.in(scenario.directory("proxy"));
        directory = scenario.directory("proxy");
        issuer.renew(List.of(NAME), () -> {});
        authority = issuer.authority();
        trust = issuer.trust();
        Files.writeString(
                directory.resolve(NAME + ".pem"),
                Files.readString(issuer.certificate()) + Files.readString(issuer.key()));
        seed = scenario.directory("alice.seed");
        alice = Identity.create(seed);
        process = scenario.aNode()
                .with("--bus-auth", "enforce", "--http-names", NAME + ":" + PORT)
                .start();
        node = process.awaitReady().http();
        scenario.addAdmin(alice.endpoint());
        new Rooms(ControlPlaneClient.of(node, alice), alice)
                .create(Optional.of(new Subject(SUBJECT)), new RoomPolicy(false));
    }

    @AfterEach
    void stopProxies() throws InterruptedException {
        for (Process proxy : proxies) {
            proxy.destroy();
            if (!proxy.waitFor(STOP_GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                proxy.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Proxy.class)
    void signedRequestsAndTheBusPassWithTheDocumentedLines(Proxy kind) throws IOException {
        start(kind, documentedLines(kind));

        Unibus.Result created = request(kind, "POST", "/rooms", "--data", "{\"policy\":{\"encrypted\":false}}");
        assertThat(created.exitCode()).as(created.errors()).isZero();
        assertThat(created.output()).contains("\"room_id\"");
        Unibus.Result read = request(kind, "GET", "/users/" + alice.endpoint().nkey() + "?x=%2F%20&y");
        assertThat(read.exitCode()).as(read.errors()).isZero();
        assertThat(request(kind, "GET", "/rooms/a%2Fb").errors()).contains("malformed-room-id");
        assertThat(statusForHost(kind, NAME + ":" + PORT)).contains("signature-missing");
        assertThat(statusForHost(kind, "localhost"))
                .as("for a stranger who claims to be on the host")
                .doesNotContain("\"node\"");
        try (RawWebSocket bus = logInToBus(kind)) {
            assertEcho(bus);
        }
        try (RawWebSocket stranger = RawWebSocket.over(connect(kind), SITE, "X-Forwarded-For: " + CLAIMED)) {
            assertThat(stranger.say("CONNECT {}")).contains("Authorization Violation");
        }
        Await.until(
                "the stranger's real address in the log",
                HangLimit.DURATION,
                () -> process.log().contains(clientOf(kind) + "/"));
    }

    /** Logs in as a page of the node's own site would. */
    private RawWebSocket logInToBus(Proxy kind) throws IOException {
        RawWebSocket bus = RawWebSocket.over(connect(kind), SITE, "Origin: https://" + SITE);
        assertThat(bus.status()).as(bus.answer()).isEqualTo(101);
        assertThat(bus.logIn(alice)).isEqualTo("PONG");
        return bus;
    }

    private static void assertEcho(RawWebSocket bus) throws IOException {
        bus.send("SUB " + SUBJECT + " 1\r\nPUB " + SUBJECT + " 5\r\nHello");
        assertThat(bus.next()).startsWith("MSG " + SUBJECT);
        assertThat(bus.next()).isEqualTo("Hello");
    }

    @Test
    void pingsComeBeforeAProxyEndsAQuietConnection() throws IOException {
        Matcher interval = Pattern.compile("websocket \\{[^}]*ping_interval: \"(\\d+)s\"")
                .matcher(Files.readString(scenario.directory("data").resolve("nats-server.conf")));

        assertThat(interval.find()).isTrue();
        assertThat(Duration.ofSeconds(Long.parseLong(interval.group(1))).multipliedBy(2))
                .as("the server omits the ping after a client's data")
                .isLessThan(QUIET_LIMIT.minus(MARGIN));
        assertThat(documentedLines(Proxy.HAPROXY)).contains("timeout tunnel " + QUIET_LIMIT.toSeconds() + "s");
        assertThat(documentedLines(Proxy.NGINX) + documentedLines(Proxy.CADDY)).doesNotContain("timeout");
    }

    @Test
    void quietConnectionsOutlastTheLimitsOfTheProxies() throws IOException {
        for (Proxy kind : Proxy.values()) {
            start(kind, documentedLines(kind));
        }
        try (RawWebSocket nginx = logInToBus(Proxy.NGINX);
                RawWebSocket caddy = logInToBus(Proxy.CADDY);
                RawWebSocket haproxy = logInToBus(Proxy.HAPROXY);
                Workers readers = new Workers()) {
            long end = System.nanoTime() + QUIET_LIMIT.plus(MARGIN).toNanos();
            List<RawWebSocket> all = List.of(nginx, caddy, haproxy);
            all.forEach(bus -> readers.begin(() -> answerPingsUntil(bus, end)));
            readers.awaitEnd(QUIET_LIMIT.multipliedBy(3));
            for (RawWebSocket bus : all) {
                assertEcho(bus);
            }
        }
    }

    private static void answerPingsUntil(RawWebSocket bus, long end) {
        try {
            bus.waitAtMost(QUIET_LIMIT);
            while (System.nanoTime() - end < 0) {
                assertThat(bus.readLine()).matches("PING|INFO .*");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void natsJsLogsInWithAnNkey() throws IOException, InterruptedException {
        NodeJsProgram.install();

        assertThat(NodeJsProgram.runWithWebSocket(
                        "websocket/echo.mjs",
                        "ws://" + node.getRawAuthority() + "/bus",
                        seed.toString(),
                        SUBJECT,
                        "Hello"))
                .isEqualTo("Hello\n");
    }

    private String host(Proxy kind) {
        return network.host(1 + List.of(Proxy.values()).indexOf(kind));
    }

    private String clientOf(Proxy kind) {
        return network.host(11 + List.of(Proxy.values()).indexOf(kind));
    }

    private Socket connect(Proxy kind) throws IOException {
        return trust.getSocketFactory()
                .createSocket(new Socket(host(kind), PORT, InetAddress.getByName(clientOf(kind)), 0), NAME, PORT, true);
    }

    /** Returns the answer to a request for the status, with a field {@code Host} that a stranger chooses. */
    private String statusForHost(Proxy kind, String host) throws IOException {
        try (Socket socket = connect(kind)) {
            socket.getOutputStream()
                    .write(("GET /status HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void withoutTheLineForTheHostTheAnswerSaysWhy() throws IOException {
        String line = "proxy_set_header Host " + NAME + ";";
        assertThat(documentedLines(Proxy.NGINX)).contains(line);
        start(Proxy.NGINX, documentedLines(Proxy.NGINX).replace(line, ""));

        Unibus.Result refused =
                request(Proxy.NGINX, "GET", "/users/" + alice.endpoint().nkey());

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.errors()).contains("signature-wrong").contains(node.getRawAuthority());
    }

    private Unibus.Result request(Proxy kind, String method, String path, String... more) throws IOException {
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, host(kind) + " " + NAME + "\n");
        ProcessBuilder command = scenario.unibus().builder(List.of("request", method, path));
        command.command().addAll(List.of("--url", "https://" + NAME + ":" + PORT));
        command.command().addAll(List.of("--ca", authority.toString(), "--identity", seed.toString()));
        command.command().addAll(List.of(more));
        command.environment()
                .merge("UNIBUS_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts, (one, other) -> one + " " + other);
        return scenario.unibus().run(command, HangLimit.DURATION);
    }

    private static String documentedLines(Proxy kind) throws IOException {
        String page = Files.readString(Unibus.root().resolve(Path.of("docs", "operation", "security.md")));
        Matcher block = Pattern.compile("```" + kind.language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(page);
        assertThat(block.find()).as("lines for %s on the page", kind).isTrue();
        return block.group(1);
    }

    private void start(Proxy kind, String lines) throws IOException {
        String missing = Command.problemOf(List.of("sh", "-c", "command -v " + kind.program()));
        Assumptions.assumeTrue(missing.isEmpty(), kind.program() + " is not installed");
        assertThat(lines).contains(kind.listener);
        String configuration = kind.configuration
                .replace("LINES", lines.replace(kind.listener, kind.testListener))
                .replace(
                        "/etc/nginx/" + NAME + ".key",
                        directory.resolve("privkey.pem").toString())
                .replaceAll("/etc/(nginx|haproxy)", directory.toString())
                .replace("127.0.0.1:8420", node.getRawAuthority())
                .replaceAll("(?m)(Host " + NAME + ")(;?)$", "$1:" + PORT + "$2");
        Path file = directory.resolve(kind.program() + ".conf");
        Files.writeString(file, filled(kind, configuration));
        List<String> command = new ArrayList<>(List.of(kind.program()));
        kind.arguments.forEach(
                argument -> command.add(filled(kind, argument.replace("CONFIGURATION", file.toString()))));
        Path log = scenario.logs().resolve(kind.program() + ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("XDG_DATA_HOME", directory.toString());
        builder.environment().put("XDG_CONFIG_HOME", directory.toString());
        Process proxy = builder.start();
        proxies.add(proxy);
        Await.until(kind.program() + " to listen", HangLimit.DURATION, () -> isListening(kind, proxy, log));
    }

    private String filled(Proxy kind, String text) {
        return text.replace("DIRECTORY", directory.toString())
                .replace("ADDRESS", host(kind) + ":" + PORT)
                .replace("HOST", host(kind));
    }

    private boolean isListening(Proxy kind, Process proxy, Path log) {
        assertThat(proxy.isAlive()).as("it runs; see " + log).isTrue();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host(kind), PORT), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
