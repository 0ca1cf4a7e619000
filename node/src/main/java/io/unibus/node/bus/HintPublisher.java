package io.unibus.node.bus;

import io.nats.client.Connection;
import io.unibus.node.host.DaemonWorker;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.store.kv.ConnectionSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies peers of changes of their rooms, by an empty message on each peer's hint subject. Delivery is best effort: a
 * peer that misses a hint learns of the change when it next asks the control plane. Thread-safe; never blocks its
 * caller; closed by {@link NodeBus}.
 */
final class HintPublisher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HintPublisher.class);

    /** The time for which hints are gathered: a peer gets one for all changes of that time. */
    private static final long GATHER_MILLIS = 20;

    private static final byte[] NOTHING = new byte[0];

    private final ConnectionSource control;
    private final DaemonWorker worker = new DaemonWorker("bus-hints");
    /** The endpoints whose hints are not sent yet. */
    private final Set<Endpoint> pending = new HashSet<>();

    /** @param control leads to the account that exports the hints */
    HintPublisher(ConnectionSource control) {
        this.control = control;
    }

    /** Sends a hint to each endpoint, in the background. */
    void publish(Collection<Endpoint> endpoints) {
        synchronized (pending) {
            if (pending.isEmpty()) {
                worker.after(GATHER_MILLIS, this::sendPending);
            }
            pending.addAll(endpoints);
        }
    }

    private void sendPending() {
        List<Endpoint> endpoints;
        synchronized (pending) {
            endpoints = List.copyOf(pending);
            pending.clear();
        }
        publishNow(endpoints);
    }

    /** Sends a hint to each endpoint without gathering. */
    void publishNow(Collection<Endpoint> endpoints) {
        try {
            Connection connection = control.connection();
            endpoints.forEach(endpoint -> connection.publish(BusSubjects.hints(endpoint), NOTHING));
        } catch (RuntimeException e) { // not connected, or reconnecting
            log.debug("no hints of a change were sent to {} endpoints: {}", endpoints.size(), e.getMessage());
        }
    }

    @Override
    public void close() {
        worker.end();
    }
}
