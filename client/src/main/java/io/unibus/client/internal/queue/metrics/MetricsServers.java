package io.unibus.client.internal.queue.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ClientException;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.MetricsServer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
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
    private final GaugeCache gauges;

    @GuardedBy("this")
    private final Set<Handle> handles = new HashSet<>();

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
    public MetricsServers(QueueLog log, AttemptMeter meter, Supplier<String> gauges) {
        this.host = log.host();
        this.meter = meter;
        this.gauges = new GaugeCache(
                () -> new GaugeCache.Gauges(gauges.get(), jobsIn(log.live())),
                task -> log.host().runtime().executor(ClientRuntime.Work.CALLS).execute(task),
                log.host().runtime()::nanoTime);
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

    private String scrape() {
        host.runtime().await(gauges.refresh(), READING_LIMIT);
        return gauges.text()
                + meter.textFor(host.epochs().sealingState().subject().value());
    }

    private static int jobsIn(LiveLedger live) {
        synchronized (live) {
            return live.state().jobs().size();
        }
    }

    public synchronized void close(ClientException reason) {
        closed = Optional.of(reason);
        Set.copyOf(handles).forEach(this::release);
    }
}
