package io.unibus.client.internal.queue.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.MetricsServer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The servers of one queue's metrics in this client. Those with one address share a port, as the programs of a shared gateway need.
 * Thread-safe; closed by its queue.
 */
public final class MetricsServers {
    /** The longest wait for a reading of the queue. Prometheus gives a scrape 10 s by default. */
    private static final Duration READING_LIMIT = Duration.ofSeconds(5);

    private final QueueHost host;
    private final AttemptMeter meter;
    private final Supplier<String> gauges;

    @GuardedBy("this")
    private final Set<Handle> handles = new HashSet<>();

    /** The latest reading. Scrapes that come while it is under way share it. */
    @GuardedBy("this")
    private CompletableFuture<String> reading = CompletableFuture.completedFuture("");

    @GuardedBy("this")
    private Optional<ClientException> closed = Optional.empty();

    private final class Handle implements MetricsServer {
        final MetricsListener listener;

        Handle(MetricsListener listener) {
            this.listener = listener;
        }

        @Override
        public String address() {
            return listener.address();
        }

        @Override
        public void close() {
            release(this);
        }
    }

    /** @param gauges reads the queue, and may wait for a node */
    public MetricsServers(QueueHost host, AttemptMeter meter, Supplier<String> gauges) {
        this.host = host;
        this.meter = meter;
        this.gauges = gauges;
    }

    public synchronized MetricsServer open(String address) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        Handle handle = new Handle(listenerAt(address).orElseGet(() -> MetricsListener.open(address, this::scrape)));
        handles.add(handle);
        return handle;
    }

    @GuardedBy("this")
    private Optional<MetricsListener> listenerAt(String address) {
        return handles.stream()
                .map(handle -> handle.listener)
                .filter(listener -> listener.address().equals(address))
                .findAny();
    }

    private synchronized void release(Handle handle) {
        if (handles.remove(handle) && listenerAt(handle.address()).isEmpty()) {
            handle.listener.close();
        }
    }

    /** Returns all metrics. While no node answers, it leaves out those of the queue, since old values would mislead an alert. */
    private String scrape() {
        CompletableFuture<String> queue = currentReading();
        host.runtime().await(queue, READING_LIMIT);
        return queue.getNow("")
                + meter.textFor(host.epochs().sealingState().subject().value());
    }

    private synchronized CompletableFuture<String> currentReading() {
        if (reading.isDone()) {
            reading = CompletableFuture.supplyAsync(gauges, host.runtime().executor(ClientRuntime.Work.CALLS))
                    .exceptionally(MetricsServers::nothingAfter);
        }
        return reading;
    }

    /** Logs a failure, unless it is an outage or an end, which the client reports itself. */
    private static String nothingAfter(Throwable failure) {
        if (!(failure.getCause() instanceof ClientException)) {
            ClientLog.warn("the metrics of a queue cannot be read", failure);
        }
        return "";
    }

    public synchronized void close(ClientException reason) {
        closed = Optional.of(reason);
        Set.copyOf(handles).forEach(this::release);
    }
}
