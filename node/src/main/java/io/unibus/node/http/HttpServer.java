package io.unibus.node.http;

import io.undertow.UndertowOptions;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.GracefulShutdownHandler;
import io.undertow.server.handlers.HttpContinueReadHandler;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.http.exchange.HostAccess;
import io.unibus.node.http.exchange.OwnAuthorities;
import io.unibus.node.http.transport.AcceptGate;
import io.unibus.node.http.transport.AddressQuota;
import io.unibus.node.http.transport.DnsRebindingFilter;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.node.http.transport.HttpListeners;
import io.unibus.node.http.transport.ProblemResponses;
import io.unibus.node.http.transport.RequestFramingFilter;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.Sequence;

/**
 * Runs the HTTP listeners with their limits and time-outs. Started once. {@link #close} stops accepting requests, waits
 * for those in progress, and then closes all connections.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpServer.class);

    private static final int IO_THREADS = 2;
    private static final int WORKER_THREADS = 16;
    private static final int MAX_CONNECTIONS = 4096;
    private static final int MAX_HEADER_BYTES = 16 * 1024;

    private final HostPort listen;
    private final List<String> names;
    private final Optional<HostPort> admin;
    private final Optional<SSLContext> tls;
    private final String scheme;
    private final HttpLimits limits;
    private final GracefulShutdownHandler drain;
    private @Nullable HttpListeners listeners;
    private @Nullable AcceptGate gate;
    private boolean closed;

    /**
     * @param names the names that clients may use for this node, besides its address
     * @param admin the address of a second listener, without TLS; if there is one, only its requests can count as local
     * @param tls the TLS context of the main listener; empty for plain HTTP
     */
    HttpServer(
            HostPort listen,
            List<String> names,
            Optional<HostPort> admin,
            Optional<SSLContext> tls,
            RequestDispatcher dispatcher,
            HttpLimits limits) {
        this.listen = listen;
        this.names = names;
        this.admin = admin;
        this.tls = tls;
        this.scheme = tls.isPresent() ? "https" : "http";
        this.limits = limits;
        this.drain = new GracefulShutdownHandler(new HttpContinueReadHandler(dispatcher));
    }

    private HttpHandler handler(HostPort address, OwnAuthorities authorities) {
        HttpHandler own = new DnsRebindingFilter(address, authorities, limits, drain);
        return new ProblemResponses(limits, new RequestFramingFilter(limits, own));
    }

    /**
     * Starts to accept requests.
     *
     * @throws FatalException when the address cannot be listened on
     */
    public synchronized void start() {
        if (closed) {
            throw new IllegalStateException("the HTTP server was closed");
        }
        try {
            listeners = openListeners();
        } catch (IOException e) {
            throw cannotListen(listen, "--http", e);
        }
        gate = new AcceptGate(listeners.infos());
        gate.start();
    }

    private HttpListeners openListeners() throws IOException {
        HttpListeners opened = new HttpListeners(
                IO_THREADS, WORKER_THREADS, new AddressQuota(MAX_CONNECTIONS / 4), httpOptions(), socketOptions());
        try {
            HttpHandler main = handler(listen, new OwnAuthorities(scheme, listen, names));
            opened.open(listen, tls, admin.isPresent() ? main : new HostAccess(main));
            admin.ifPresent(address -> openAdminListener(opened, address));
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void openAdminListener(HttpListeners opened, HostPort address) {
        HttpHandler handler = handler(address, new OwnAuthorities("http", address, List.of()));
        try {
            opened.open(address, Optional.empty(), new HostAccess(handler));
        } catch (IOException e) {
            throw cannotListen(address, "--admin", e);
        }
    }

    private static FatalException cannotListen(HostPort address, String option, IOException cause) {
        boolean isTaken = cause instanceof BindException;
        String advice = isTaken ? "stop what uses that address, or choose another" : "choose another address";
        return new FatalException(
                isTaken ? ExitCode.UNAVAILABLE : ExitCode.CONFIGURATION,
                "cannot listen for HTTP on %s (%s): %s with %s HOST:PORT"
                        .formatted(address, cause.getMessage(), advice, option),
                cause);
    }

    private OptionMap httpOptions() {
        return OptionMap.builder()
                // BodyReader limits the size; this option would close the connection before the client has read the
                // answer.
                .set(UndertowOptions.MAX_ENTITY_SIZE, -1L)
                .set(UndertowOptions.MAX_HEADER_SIZE, MAX_HEADER_BYTES)
                .set(UndertowOptions.MAX_PARAMETERS, 32)
                .set(UndertowOptions.MAX_HEADERS, 64)
                .set(UndertowOptions.REQUEST_PARSE_TIMEOUT, (int) limits.head().toMillis())
                .set(UndertowOptions.NO_REQUEST_TIMEOUT, (int) limits.idle().toMillis())
                .set(UndertowOptions.ALWAYS_SET_KEEP_ALIVE, false)
                // Otherwise the end of an answer is lost when the next request on the connection is malformed.
                .set(UndertowOptions.BUFFER_PIPELINED_DATA, false)
                .getMap();
    }

    private OptionMap socketOptions() {
        return OptionMap.builder()
                .set(Options.SSL_ENABLED_PROTOCOLS, Sequence.of("TLSv1.3", "TLSv1.2"))
                .set(Options.WRITE_TIMEOUT, (int) limits.idle().toMillis())
                .set(Options.CONNECTION_HIGH_WATER, MAX_CONNECTIONS)
                .set(Options.CONNECTION_LOW_WATER, MAX_CONNECTIONS)
                .set(Options.BACKLOG, 512)
                .getMap();
    }

    /** Returns the base URL for processes on this host, with the actual port. */
    public String url() {
        return scheme + "://" + new HostPort(reachableHost(listen.host()), port(0));
    }

    /** Returns the base URL of the listener for this host only, with the actual port; empty if there is none. */
    public Optional<String> adminUrl() {
        return admin.map(own -> "http://" + new HostPort(own.host(), port(1)));
    }

    private int port(int listener) {
        if (listeners == null) {
            throw new IllegalStateException("the HTTP server is not started");
        }
        return ((InetSocketAddress) listeners.infos().get(listener).getAddress()).getPort();
    }

    /** Returns loopback for a wildcard address, to which not every platform can connect. */
    private static String reachableHost(String host) {
        return switch (host) {
            case "0.0.0.0" -> "127.0.0.1";
            case "::" -> "::1";
            default -> host;
        };
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (listeners == null) {
            return;
        }
        Optional.ofNullable(gate).ifPresent(AcceptGate::close);
        drain.shutdown();
        try {
            if (!drain.awaitShutdown(limits.drain().toMillis())) {
                log.warn(
                        "some HTTP requests did not finish within {} s; their connections are closed",
                        limits.drain().toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        listeners.close();
        listeners = null;
    }
}
