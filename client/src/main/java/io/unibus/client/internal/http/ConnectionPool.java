package io.unibus.client.internal.http;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.net.ssl.SSLContext;

/** The connections to one node. It has one for each request that is under way; idle ones close themselves. Thread-safe. */
final class ConnectionPool {
    private final URI url;
    private final Optional<HttpProxy> proxy;
    private final Optional<SSLContext> trust;
    private final Duration connectTimeout;
    private final Duration progressTimeout;
    private final ConnectTurns turns = new ConnectTurns();

    /** The last used comes first, so that the others expire when fewer are needed. */
    private final Deque<HttpConnection> idle = new ConcurrentLinkedDeque<>();

    /** @param trust empty for the authorities of the Java platform */
    ConnectionPool(
            URI url,
            Optional<HttpProxy> proxy,
            Optional<SSLContext> trust,
            Duration connectTimeout,
            Duration progressTimeout) {
        this.url = url;
        this.proxy = proxy;
        this.trust = trust;
        this.connectTimeout = connectTimeout;
        this.progressTimeout = progressTimeout;
    }

    NodeAnswer send(NodeRequest request) throws IOException, InterruptedException {
        requireUninterrupted();
        try {
            return send(request, System.nanoTime() + request.timeout().toNanos());
        } catch (IOException e) {
            requireUninterrupted();
            closeIdle(); // they may be as dead, and each would cost a time-out
            throw e;
        }
    }

    private static void requireUninterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private NodeAnswer send(NodeRequest request, long deadline) throws IOException, InterruptedException {
        Optional<HttpConnection> kept = takeIdle();
        if (kept.isPresent()) {
            try {
                return exchange(kept.get(), request, deadline);
            } catch (IOException e) {
                if (!request.method().equals("GET") || !kept.get().wasDropped()) {
                    throw e;
                }
                closeIdle();
            }
        }
        return exchange(turns.take(connectLimit(deadline), () -> idleOrNew(deadline)), request, deadline);
    }

    private HttpConnection idleOrNew(long deadline) throws IOException {
        Optional<HttpConnection> freed = takeIdle(); // during the wait for the turn
        if (freed.isPresent()) {
            return freed.get();
        }
        Optional<SSLContext> tls = url.getScheme().equalsIgnoreCase("https")
                ? Optional.of(HostCheckedTls.orOfPlatform(trust))
                : Optional.empty();
        return HttpConnection.open(url, proxy, tls, connectLimit(deadline));
    }

    private Duration connectLimit(long deadline) {
        return Duration.ofNanos(Math.min(connectTimeout.toNanos(), deadline - System.nanoTime()));
    }

    private NodeAnswer exchange(HttpConnection connection, NodeRequest request, long deadline) throws IOException {
        NodeAnswer answer =
                connection.exchange(request, Duration.ofNanos(deadline - System.nanoTime()), progressTimeout);
        idle.push(connection);
        idle.removeIf(each -> !each.isOpen());
        return answer;
    }

    private Optional<HttpConnection> takeIdle() {
        for (HttpConnection next = idle.poll(); next != null; next = idle.poll()) {
            if (next.resume()) {
                return Optional.of(next);
            }
            next.close();
        }
        return Optional.empty();
    }

    private void closeIdle() {
        for (HttpConnection next = idle.poll(); next != null; next = idle.poll()) {
            next.close();
        }
    }
}
