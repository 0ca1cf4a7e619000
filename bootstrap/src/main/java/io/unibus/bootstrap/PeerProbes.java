package io.unibus.bootstrap;

import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.unibus.store.thread.DaemonThreads;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Probes the route ports of peers: connects, makes the TLS handshake if routes use TLS, reads the greeting and
 * disconnects. Probes all peers in parallel, within a second. Thread-safe; closed by whoever created it.
 */
public final class PeerProbes implements AutoCloseable {
    /**
     * The time limit for connecting. It is short because two consecutive probes must detect a partition within 2.5
     * seconds.
     */
    public static final int CONNECT_MILLIS = 300;

    private static final int ANSWER_MILLIS = 400;
    private static final long RESOLVE_MILLIS = 100;
    /** The time limit for all probes together, and for resolving a name for the first time. */
    private static final long LIMIT_MILLIS = 850;

    private static final int MAX_GREETING_BYTES = 1 << 16;

    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("peer-probe"));
    private final AddressCache addresses;
    private final RouteTls tls;

    /**
     * Creates the probes.
     *
     * @param tls returns the TLS context of the routes, and is called for each probe; empty for routes without TLS
     */
    public PeerProbes(Supplier<Optional<SSLContext>> tls) {
        this(tls, InetAddress::getByName);
    }

    PeerProbes(Supplier<Optional<SSLContext>> tls, AddressCache.Resolver resolver) {
        this.tls = new RouteTls(tls);
        this.addresses = new AddressCache(resolver, threads, RESOLVE_MILLIS, LIMIT_MILLIS);
    }

    /**
     * Probes the peers. Returns the results in the order of the peers. With TLS, the first call prepares this process for
     * handshakes; if that takes too long, the status of every peer is {@code UNKNOWN}.
     */
    public List<ProbeResult> probe(List<PeerAddress> peers) throws InterruptedException {
        CompletableFuture<Void> prepared = tls.warmUp(threads);
        List<CompletableFuture<ProbeResult>> running = new ArrayList<>();
        for (PeerAddress peer : peers) {
            running.add(prepared.handleAsync((done, failure) -> probe(peer), threads)); // probes work without it too
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS);
        List<ProbeResult> reached = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            reached.add(await(running.get(i), peers.get(i), deadline - System.nanoTime()));
        }
        return reached;
    }

    private static ProbeResult await(CompletableFuture<ProbeResult> running, PeerAddress peer, long nanos)
            throws InterruptedException {
        try {
            return running.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return ProbeResult.without(peer, ProbeResult.Status.UNKNOWN);
        }
    }

    private ProbeResult probe(PeerAddress peer) {
        try {
            return addresses
                    .of(peer.host())
                    .map(address -> probe(peer, address))
                    .orElse(ProbeResult.without(peer, ProbeResult.Status.UNKNOWN));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ProbeResult.without(peer, ProbeResult.Status.UNKNOWN);
        }
    }

    private ProbeResult probe(PeerAddress peer, InetAddress address) {
        try (Socket socket = new Socket()) {
            try {
                socket.connect(new InetSocketAddress(address, peer.port()), CONNECT_MILLIS);
            } catch (ConnectException e) {
                boolean refused =
                        String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("refused");
                return ProbeResult.without(peer, refused ? ProbeResult.Status.REFUSED : ProbeResult.Status.UNREACHABLE);
            } catch (IOException e) { // no answer, no route
                return ProbeResult.without(peer, ProbeResult.Status.UNREACHABLE);
            }
            socket.setSoTimeout(ANSWER_MILLIS);
            return greeted(peer, tls.secure(socket, peer));
        } catch (SSLException e) {
            return ProbeResult.without(peer, RouteTls.statusOf(e));
        } catch (IOException e) { // also if it disconnects immediately, like a load balancer without a backend
            return ProbeResult.without(peer, ProbeResult.Status.PAUSED);
        }
    }

    private static ProbeResult greeted(PeerAddress peer, Socket socket) throws IOException {
        InputStream in = new BufferedInputStream(socket.getInputStream());
        ByteArrayOutputStream line = new ByteArrayOutputStream(1024);
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("it hung up before it greeted");
            }
            if (line.size() > MAX_GREETING_BYTES) {
                return ProbeResult.without(peer, ProbeResult.Status.STRANGER);
            }
            line.write(next);
        }
        return greeting(peer, line.toString(StandardCharsets.UTF_8));
    }

    /** Parses the first line that a server sends, {@code INFO {…}}. */
    static ProbeResult greeting(PeerAddress peer, String line) {
        if (!line.startsWith("INFO ")) {
            return ProbeResult.without(peer, ProbeResult.Status.STRANGER);
        }
        try {
            JsonValue info = JsonParser.parse(line.substring("INFO ".length()));
            return new ProbeResult(
                    peer,
                    ProbeResult.Status.REACHABLE,
                    JsonValueUtils.readString(info, "server_name", ""),
                    JsonValueUtils.readString(info, "server_id", ""),
                    JsonValueUtils.readString(info, "cluster", ""));
        } catch (JsonParseException e) {
            return ProbeResult.without(peer, ProbeResult.Status.STRANGER);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
