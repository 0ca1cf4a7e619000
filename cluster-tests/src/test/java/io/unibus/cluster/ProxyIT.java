package io.unibus.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Signed requests through real reverse proxies, set up with the lines of {@code docs/tls.md}. */
@Tag("long")
final class ProxyIT {
    private static final String NAME = "bus.example";
    private static final int PORT = 8443;
    private static final Duration LIMIT = Duration.ofSeconds(10);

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
    final Scenario scenario = new Scenario();

    private final LoopbackNetwork network = LoopbackNetwork.unused(Settings.random());
    private Path directory;
    private Path seed;
    private Identity alice;
    private Path authority;
    private SSLContext trust;
    private URI node;

    @SuppressWarnings("NullAway.Init")
    private Process proxy;

    @BeforeEach
    void startNode() throws IOException {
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
        node = scenario.aNode()
                .with("--bus-auth", "enforce", "--http-names", NAME + ":" + PORT)
                .start()
                .awaitReady()
                .http();
        scenario.addAdmin(alice.endpoint());
    }

    @AfterEach
    void stopProxy() throws InterruptedException {
        if (proxy != null) {
            proxy.destroy();
            if (!proxy.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                proxy.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Proxy.class)
    void signedRequestsPassWithTheDocumentedLines(Proxy kind) throws IOException {
        start(kind, documentedLines(kind));

        Unibus.Result created = request("POST", "/rooms", "--data", "{\"policy\":{\"encrypted\":false}}");
        assertThat(created.exitCode()).as(created.errors()).isZero();
        assertThat(created.output()).contains("\"room_id\"");
        Unibus.Result read = request("GET", "/users/" + alice.endpoint().nkey() + "?x=%2F%20&y");
        assertThat(read.exitCode()).as(read.errors()).isZero();
        assertThat(request("GET", "/rooms/a%2Fb").errors()).contains("malformed-room-id");
        assertThat(statusForHost(NAME + ":" + PORT)).contains("signature-missing");
        assertThat(statusForHost("localhost"))
                .as("for a stranger who claims to be on the host")
                .doesNotContain("\"node\"");
    }

    /** Returns the answer to a request for the status, with a field {@code Host} that a stranger chooses. */
    private String statusForHost(String host) throws IOException {
        try (Socket socket =
                trust.getSocketFactory().createSocket(new Socket(network.host(1), PORT), NAME, PORT, true)) {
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

        Unibus.Result refused = request("GET", "/users/" + alice.endpoint().nkey());

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.errors()).contains("signature-wrong").contains(node.getRawAuthority());
    }

    private Unibus.Result request(String method, String path, String... more) throws IOException {
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, network.host(1) + " " + NAME + "\n");
        ProcessBuilder command = scenario.unibus().builder(List.of("request", method, path));
        command.command().addAll(List.of("--url", "https://" + NAME + ":" + PORT));
        command.command().addAll(List.of("--ca", authority.toString(), "--identity", seed.toString()));
        command.command().addAll(List.of(more));
        command.environment()
                .merge("UNIBUS_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts, (one, other) -> one + " " + other);
        return scenario.unibus().run(command, LIMIT.multipliedBy(2));
    }

    private static String documentedLines(Proxy kind) throws IOException {
        String page = Files.readString(Unibus.root().resolve(Path.of("docs", "tls.md")));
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
        Files.writeString(file, filled(configuration));
        List<String> command = new ArrayList<>(List.of(kind.program()));
        kind.arguments.forEach(argument -> command.add(filled(argument.replace("CONFIGURATION", file.toString()))));
        Path log = scenario.logs().resolve(kind.program() + ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("XDG_DATA_HOME", directory.toString());
        builder.environment().put("XDG_CONFIG_HOME", directory.toString());
        proxy = builder.start();
        Await.until(kind.program() + " to listen", LIMIT, () -> isListening(log));
    }

    private String filled(String text) {
        return text.replace("DIRECTORY", directory.toString())
                .replace("ADDRESS", network.host(1) + ":" + PORT)
                .replace("HOST", network.host(1));
    }

    private boolean isListening(Path log) {
        assertThat(proxy.isAlive()).as("it runs; see " + log).isTrue();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(network.host(1), PORT), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
