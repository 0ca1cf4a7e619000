package io.unibus.node.http.bus;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.transport.AnswerSender;
import io.unibus.node.http.transport.HttpLimits;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a request for WebSocket (RFC 6455, section 4.2) into a {@link Splice} to the child. The client gets its 101 only
 * when the child has answered; it logs in within NATS, as at the bus's own port. Never blocks. Thread-safe.
 */
public final class BusUpgrade implements HttpHandler {
    private static final Logger log = LoggerFactory.getLogger(BusUpgrade.class);

    private static final String PROTOCOL = "websocket";
    private static final String VERSION = "13";
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22}==");
    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static final Problem UPGRADE_REQUIRED = Problem.of(
            426,
            "upgrade-required",
            "This path is the bus, for NATS over WebSocket (version 13). A proxy must use HTTP/1.1 and pass on the"
                    + " fields Upgrade and Connection.");
    private static final Problem FOREIGN_ORIGIN = Problem.of(
            403,
            "origin-not-allowed",
            "Pages of this Origin may not connect to the bus, unless the node is started with it in --bus-origins.");
    private static final Problem NO_BUS = Problem.of(503, "busy", "The bus of this node does not answer; try again.");

    private final NodeBus bus;
    private final OriginPolicy origins;
    private final SpliceBudget budget;
    private final HttpLimits limits;

    public BusUpgrade(NodeBus bus, NodeConfig config, SpliceBudget budget, HttpLimits limits) {
        this.bus = bus;
        this.origins = new OriginPolicy(config);
        this.budget = budget;
        this.limits = limits;
    }

    /** Returns whether a request is a valid one for WebSocket. Only those may be handled. */
    public static boolean isRequested(HttpServerExchange exchange) {
        HeaderMap fields = exchange.getRequestHeaders();
        return exchange.getRequestMethod().equals(Methods.GET)
                && exchange.isHttp11()
                && exchange.isPersistent()
                && exchange.isRequestComplete()
                && PROTOCOL.equalsIgnoreCase(fields.getFirst(Headers.UPGRADE))
                && VERSION.equals(fields.getFirst(Headers.SEC_WEB_SOCKET_VERSION))
                && KEY.matcher(String.valueOf(fields.getFirst(Headers.SEC_WEB_SOCKET_KEY)))
                        .matches();
    }

    /** Returns the answer to any other request. */
    public static HttpAnswer required() {
        return UPGRADE_REQUIRED.answer().withHeader("Upgrade", PROTOCOL).withHeader("Sec-WebSocket-Version", VERSION);
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        Optional<HostPort> address = bus.child().webSocketAddress();
        Optional<String> serverId = bus.child().serverId();
        if (!origins.admits(exchange)) {
            refuse(exchange, FOREIGN_ORIGIN);
        } else if (address.isEmpty() || serverId.isEmpty()) {
            refuse(exchange, NO_BUS);
        } else {
            exchange.dispatch(SameThreadExecutor.INSTANCE, () -> connect(exchange, address.get(), serverId.get()));
        }
    }

    private void connect(HttpServerExchange exchange, HostPort address, String serverId) {
        InetAddress client = ClientAddress.of(exchange);
        Optional<Problem> full = budget.take(client);
        if (full.isPresent()) {
            refuse(exchange, full.get());
            return;
        }
        new ChildHandshake(address, serverId, client, greeted -> upgrade(exchange, client, greeted), failure -> {
                    log.debug("a connection to /bus does not reach nats-server: {}", failure.getMessage());
                    budget.release(client);
                    refuse(exchange, NO_BUS);
                })
                .start(exchange.getIoThread(), limits.head());
    }

    private void upgrade(HttpServerExchange exchange, InetAddress client, ChildHandshake.Greeted child) {
        ConnectionId id = child.id();
        bus.relayed().add(id, client);
        Splice splice = new Splice(exchange.getConnection(), child.connection(), budget, limits, () -> {
            budget.release(client);
            bus.relayed().remove(id);
        });
        if (!splice.open()) {
            return;
        }
        exchange.getResponseHeaders()
                .put(
                        Headers.SEC_WEB_SOCKET_ACCEPT,
                        acceptance(exchange.getRequestHeaders().getFirst(Headers.SEC_WEB_SOCKET_KEY)));
        exchange.upgradeChannel(PROTOCOL, (upgraded, done) -> splice.start(done, upgraded, child.frames()));
        exchange.endExchange();
    }

    private static String acceptance(String key) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest((key + KEY_SUFFIX).getBytes(US_ASCII)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    private void refuse(HttpServerExchange exchange, Problem problem) {
        if (exchange.getConnection().isOpen()) { // the server may have stopped during the handshake
            AnswerSender.send(exchange, problem.answer(), limits);
        }
    }
}
