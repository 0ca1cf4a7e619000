package io.unibus.embeddednats;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders a {@link ServerConfig} in the server's own format. The text holds secrets. */
final class ConfigText {
    /** The time limit of a TLS handshake. The server's default of 2 s is too short on a busy host. */
    private static final int HANDSHAKE_SECONDS = 5;
    /**
     * The length at which a traced message is cut. It is shorter than the header of a JWT, so that no token or
     * password is logged.
     */
    private static final int TRACED_LENGTH = 40;
    /**
     * Limits the unacknowledged records that a server sends to replicas that catch up. Pings wait behind them on the one
     * route, which is closed if a pong takes over 2 s. This much passes a link of 2 Mbit/s in one second.
     */
    private static final int CATCH_UP_BYTES = 256 << 10;

    private final StringBuilder text = new StringBuilder(2048);

    private ConfigText() {}

    /**
     * Returns the configuration file of one child.
     *
     * @param routes the addresses that the child dials
     * @param clientPort the port for clients; 0 lets the server choose
     * @param maxStore the size that the store may reach, in bytes
     */
    static String render(
            ServerConfig config, List<HostPort> routes, RunDirectory files, int clientPort, long maxStore) {
        ConfigText out = new ConfigText();
        out.line("# Written by the program that runs this server, anew at every start. It holds secrets.");
        out.value("server_name", config.serverName());
        out.value("host", config.clients().host());
        out.line("port: " + (clientPort == 0 ? -1 : clientPort));
        out.value("pid_file", files.pidFile().toString());
        out.value("ports_file_dir", files.portsDirectory().toString());
        config.clientTls.ifPresent(tls -> out.clientTls(files));
        if (config.loopbackWebSocket) {
            out.webSocket();
        }
        config.maxPayload.ifPresent(bytes -> out.line("max_payload: " + bytes));
        config.maxSubscriptions.ifPresent(limit -> out.line("max_subscriptions: " + limit));
        // By default a client is dropped unless it takes all that waits for it within 10 s. With "retry" it stays
        // while it takes anything. A write with TLS cannot be retried, so there only the longer deadline helps.
        out.value("write_deadline", "60s");
        out.value("write_timeout", "retry");
        // The shortest that the server accepts. The supervisor waits less, then sends SIGTERM.
        out.value("lame_duck_duration", "30s");
        out.value("lame_duck_grace_period", "100ms");
        out.debugging(config.debugMode);
        config.storeDirectory().ifPresent(directory -> out.jetStream(directory.toString(), maxStore));
        config.cluster().ifPresent(cluster -> out.cluster(cluster, routes, files));
        out.accounts(config);
        return out.text.toString();
    }

    private void clientTls(RunDirectory files) {
        line("tls {");
        value("  cert_file", files.clientCertificate().toString());
        value("  key_file", files.clientKey().toString());
        value("  min_version", "1.2");
        line("  timeout: " + HANDSHAKE_SECONDS);
        line("}");
    }

    /** Writes the same lines for each child: the server refuses a reload that changes them. */
    private void webSocket() {
        line("websocket {");
        value("  host", "127.0.0.1");
        line("  port: -1");
        line("  no_tls: true");
        // Proxies end a connection that is quiet for 50 or 60 s. After a client's data, the server omits one ping.
        value("  ping_interval", "20s");
        // No page has this origin, and requests without one pass.
        line("  allowed_origins: " + quotedList(List.of("https://no-page.invalid")));
        line("}");
    }

    private void debugging(DebugMode mode) {
        if (mode != DebugMode.OFF) {
            value("http", "127.0.0.1:-1");
            line("debug: true");
        }
        if (mode == DebugMode.TRACE) {
            line("trace: true");
            line("max_traced_msg_len: " + TRACED_LENGTH);
        }
    }

    private void jetStream(String storeDirectory, long maxStore) {
        line("jetstream {");
        value("  store_dir", storeDirectory);
        line("  max_file_store: " + maxStore);
        line("  sync_interval: always");
        line("  max_outstanding_catchup: " + CATCH_UP_BYTES);
        line("}");
    }

    private void cluster(ClusterConfig cluster, List<HostPort> routes, RunDirectory files) {
        line("cluster {");
        value("  name", cluster.name());
        value("  listen", cluster.listen().toString());
        line("  routes: ["
                + routes.stream()
                        .map(route -> ConfigQuoting.quoted("nats-route://" + loginInUrl(cluster) + route))
                        .collect(Collectors.joining(", "))
                + "]");
        line("  pool_size: -1");
        // Concerns the addresses for clients. Servers always tell each other their route addresses; "advertise" makes
        // that the configured one, instead of the address from which the connection came.
        line("  no_advertise: true");
        if (!cluster.listen().isWildcard()) {
            value("  advertise", cluster.listen().toString());
        }
        // Routes to an unreachable peer are closed after 2 to 3 seconds; with the server's defaults it takes 13.
        value("  ping_interval", "1s");
        value("  write_deadline", "2s");
        cluster.login()
                .ifPresent(login -> line("  authorization {" + " user: " + ConfigQuoting.quoted(login.name())
                        + ", password: " + ConfigQuoting.quoted(login.password().reveal()) + " }"));
        cluster.tls().ifPresent(tls -> {
            line("  tls {");
            value("    cert_file", files.routeCertificate().toString());
            value("    key_file", files.routeKey().toString());
            value("    ca_file", files.routeAuthority().toString());
            line("    verify: true");
            line("    timeout: " + HANDSHAKE_SECONDS);
            line("  }");
        });
        line("}");
    }

    private static String loginInUrl(ClusterConfig cluster) {
        return cluster.login()
                .map(login -> percentEncoded(login.name()) + ":"
                        + percentEncoded(login.password().reveal()) + "@")
                .orElse("");
    }

    private static String percentEncoded(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private void accounts(ServerConfig config) {
        if (!config.accounts.isEmpty()) {
            line("accounts {");
            config.accounts.forEach(account -> account(account, config));
            config.links.forEach(link -> relay(link, config));
            line("}");
        }
        config.systemAccount.ifPresent(account -> value("system_account", account));
        config.authCallout.ifPresent(callout -> {
            line("authorization {");
            line("  timeout: " + callout.timeout().toMillis() / 1000.0);
            line("  auth_callout {");
            value("    issuer", callout.issuer());
            value("    account", callout.account());
            line("    auth_users: " + quotedList(callout.authUsers()));
            line("  }");
            line("}");
        });
    }

    private void account(NatsAccount account, ServerConfig config) {
        line("  " + ConfigQuoting.quoted(account.name()) + ": {");
        if (account.jetStream()) {
            line("    jetstream: enabled");
        }
        List<String> limits = new ArrayList<>();
        account.maxConnections().ifPresent(limit -> limits.add("max_connections: " + limit));
        config.maxPayloadOf(account.name()).ifPresent(limit -> limits.add("max_payload: " + limit));
        if (!limits.isEmpty()) {
            line("    limits: { " + String.join(", ", limits) + " }");
        }
        line("    users: [");
        for (NatsUser user : account.users()) {
            if (user instanceof NatsUser.Nkey nkey) {
                line("      { nkey: " + ConfigQuoting.quoted(nkey.publicKey()) + " }");
            } else if (user instanceof NatsUser.Password login) {
                line("      { user: " + ConfigQuoting.quoted(login.name()) + ", password: "
                        + ConfigQuoting.quoted(login.password().reveal()) + " }");
            }
        }
        line("    ]");
        list("exports", exports(account, config));
        list("imports", imports(account, config));
        line("  }");
    }

    private static List<String> exports(NatsAccount account, ServerConfig config) {
        Stream<String> streams = account.exports().stream()
                .map(export -> "stream: " + ConfigQuoting.quoted(export.subject()) + ", accounts: "
                        + quotedList(List.of(export.account())));
        Stream<String> services = config.links.stream()
                .filter(link -> link.to().equals(account.name()))
                .map(link -> serviceExport(link.targetSubject(), link.relay(config.links)));
        Stream<String> forwarded = config.forwards.stream()
                .filter(forward -> forward.to().equals(account.name()))
                .map(forward -> serviceExport(forward.targetSubject(), forward.from()))
                .distinct();
        return Stream.concat(streams, Stream.concat(services, forwarded)).toList();
    }

    private static List<String> imports(NatsAccount account, ServerConfig config) {
        Stream<String> streams =
                account.imports().stream().map(imported -> source("stream", imported.account(), imported.subject()));
        Stream<String> services = config.links.stream()
                .filter(link -> link.from().equals(account.name()))
                .map(link -> source("service", link.relay(config.links), link.subject()));
        Stream<String> forwarded = config.forwards.stream()
                .filter(forward -> forward.from().equals(account.name()))
                .map(forward -> source("service", forward.to(), forward.targetSubject()) + ", to: "
                        + ConfigQuoting.quoted(forward.subject()));
        return Stream.concat(streams, Stream.concat(services, forwarded)).toList();
    }

    /**
     * Writes the account in the middle of a link. An answer comes back to a subject below {@code _R_.} in it, from which
     * the server would pass it on to the publisher's reply subject; the mapping diverts it.
     */
    private void relay(OneWayLink link, ServerConfig config) {
        line("  " + ConfigQuoting.quoted(link.relay(config.links)) + ": {");
        line("    mappings: { \"_R_.>\": \"discarded.>\" }");
        list("exports", List.of(serviceExport(link.subject(), link.from())));
        list(
                "imports",
                List.of(source("service", link.to(), link.targetSubject()) + ", to: "
                        + ConfigQuoting.quoted(link.subject())));
        line("  }");
    }

    /** Returns an export whose reply subjects are soon forgotten: by default, each takes memory for 2 minutes. */
    private static String serviceExport(String subject, String importer) {
        return "service: " + ConfigQuoting.quoted(subject) + ", accounts: " + quotedList(List.of(importer))
                + ", response_threshold: \"10ms\"";
    }

    private static String source(String kind, String account, String subject) {
        return kind + ": { account: " + ConfigQuoting.quoted(account) + ", subject: " + ConfigQuoting.quoted(subject)
                + " }";
    }

    private void list(String name, List<String> entries) {
        if (!entries.isEmpty()) {
            line("    " + name + ": [");
            entries.forEach(entry -> line("      { " + entry + " }"));
            line("    ]");
        }
    }

    private static String quotedList(List<String> values) {
        return values.stream().map(ConfigQuoting::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    private void value(String name, String value) {
        line(name + ": " + ConfigQuoting.quoted(value));
    }

    private void line(String line) {
        text.append(line).append('\n');
    }
}
