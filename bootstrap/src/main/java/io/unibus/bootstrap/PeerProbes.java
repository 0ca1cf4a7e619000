package io.unibus.bootstrap;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MalformedException;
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
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Probes the route ports of peers: connects, makes the TLS handshake if routes use TLS, reads the greeting and
 * disconnects. Probes all peers in parallel, within 4 seconds. Thread-safe; closed by whoever created it.
 */
public final class PeerProbes implements AutoCloseable {
    /** The time that nats-server allows for the connection of a route. */
    private static final int CONNECT_MILLIS = 1_000;

    private static final int ANSWER_MILLIS = 1_500;
    /** The time limit of a whole probe, which resolves a name and takes three round trips. */
    private static final long LIMIT_MILLIS = 4_000;

    private static final int MAX_GREETING_BYTES = 1 << 16;

    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("peer-probe"));
    private final Map<PeerAddress, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
    private final Map<PeerAddress, ProbeResult> results = new ConcurrentHashMap<>();
    private final Resolver resolver;
    private final Supplier<Optional<SSLContext>> tls;

    /** Resolves a host name, which may take long. */
    @FunctionalInterface
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    /**
     * Creates the probes.
     *
     * @param tls returns the TLS context of the routes, and is called for each probe; empty for routes without TLS
     */
    public PeerProbes(Supplier<Optional<SSLContext>> tls) {
        this(tls, InetAddress::getByName);
    }

    PeerProbes(Supplier<Optional<SSLContext>> tls, Resolver resolver) {
        this.tls = tls;
        this.resolver = resolver;
    }

    /** Probes the peers, and returns the results in their order. */
    public List<ProbeResult> probe(List<PeerAddress> peers) throws InterruptedException {
        return latest(peers, 2 * LIMIT_MILLIS);
    }

    /** Probes the peers, but waits only so long. A slower probe goes on, and the one before it stands in. */
    List<ProbeResult> latest(List<PeerAddress> peers, long waitMillis) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(peers.size());
        for (PeerAddress peer : peers) {
            var unused = running.compute(peer, (key, last) -> last == null || last.isDone() ? begin(peer) : last)
                    .thenRun(done::countDown);
        }
        done.await(waitMillis, TimeUnit.MILLISECONDS);
        return peers.stream()
                .map(peer -> results.getOrDefault(peer, ProbeResult.without(peer, ProbeResult.Status.UNKNOWN)))
                .toList();
    }

    /** Returns whether a probe of each of the peers has ended. */
    boolean hasProbed(List<PeerAddress> peers) {
        return results.keySet().containsAll(peers);
    }

    private CompletableFuture<Void> begin(PeerAddress peer) {
        return start(peer).thenAccept(result -> results.put(peer, result));
    }

    /** Begins to probe one peer. The result comes within the time limit, and is never an exception. */
    public CompletableFuture<ProbeResult> start(PeerAddress peer) {
        return CompletableFuture.supplyAsync(() -> probe(peer), threads)
                .orTimeout(LIMIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> ProbeResult.without(peer, ProbeResult.Status.UNKNOWN));
    }

    private ProbeResult probe(PeerAddress peer) {
        try {
            return probe(peer, resolver.resolve(peer.host()));
        } catch (UnknownHostException e) {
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
            return greeted(peer, RouteTls.secure(socket, peer, tls.get()));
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
            JsonObject info =
                    JsonObject.parseAnswer(line.substring("INFO ".length()).getBytes(StandardCharsets.UTF_8));
            return new ProbeResult(
                    peer,
                    ProbeResult.Status.REACHABLE,
                    info.string("server_name").orElse(""),
                    info.string("server_id").orElse(""),
                    info.string("cluster").orElse(""),
                    info.bool("jetstream").orElse(false));
        } catch (MalformedException e) {
            return ProbeResult.without(peer, ProbeResult.Status.STRANGER);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
