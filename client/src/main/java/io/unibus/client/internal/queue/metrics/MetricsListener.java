package io.unibus.client.internal.queue.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.unibus.protocol.MalformedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Answers {@code GET /metrics} on one address. It owns the threads {@code unibus-metrics}. Thread-safe; closed by whoever opened it. */
final class MetricsListener implements AutoCloseable {
    private static final Pattern ADDRESS = Pattern.compile("(\\[[\\w:.%]+]|[\\w.-]+):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;
    private static final int THREADS = 4;

    /** The time after which a client that does not send or read loses its connection. */
    private static final Duration EXCHANGE_LIMIT = Duration.ofSeconds(15);

    private final HttpServer server;
    private final String address;
    private final Supplier<String> metrics;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
        Thread thread = new Thread(task, "unibus-metrics");
        thread.setDaemon(true);
        return thread;
    });

    private MetricsListener(HttpServer server, String host, Supplier<String> metrics) {
        this.server = server;
        this.address = host + ":" + server.getAddress().getPort();
        this.metrics = metrics;
    }

    static MetricsListener open(String address, Supplier<String> metrics) {
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > MAX_PORT) {
            throw new MalformedException(
                    "address",
                    "the address for metrics must be HOST:PORT, such as 127.0.0.1:9464, or 0.0.0.0:9464 for all networks");
        }
        try {
            InetSocketAddress socket =
                    new InetSocketAddress(InetAddress.getByName(parts.group(1)), Integer.parseInt(parts.group(2)));
            MetricsListener listener = new MetricsListener(HttpServer.create(socket, 0), parts.group(1), metrics);
            listener.start();
            return listener;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot serve metrics on " + address + " (" + e.getMessage()
                            + "): give each worker a port of its own, on an address of its host",
                    e);
        }
    }

    private void start() {
        server.createContext("/", this::answer);
        server.setExecutor(exchange -> threads.execute(() -> runWithinLimit(exchange)));
        // The server's own thread is a daemon only if a daemon starts it.
        CompletableFuture.runAsync(server::start, threads).join();
    }

    /** Interrupts an exchange at its limit, which closes its connection. */
    private static void runWithinLimit(Runnable exchange) {
        FutureTask<Boolean> task = new FutureTask<>(exchange, true);
        CompletableFuture.delayedExecutor(EXCHANGE_LIMIT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> task.cancel(true));
        task.run();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Allow", "GET");
                exchange.sendResponseHeaders(405, -1);
            } else if ("/metrics".equals(exchange.getRequestURI().getPath())) {
                send(exchange, 200, metrics.get());
            } else {
                send(exchange, 404, "The metrics are at /metrics.\n");
            }
        }
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    String address() {
        return address;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
