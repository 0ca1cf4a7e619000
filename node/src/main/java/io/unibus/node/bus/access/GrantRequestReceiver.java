package io.unibus.node.bus.access;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.unibus.node.bus.system.ConnectionId;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the {@link GrantRequest}s of all peers of the cluster. The subject proves the sender, since only that endpoint may
 * publish on it. A sender that floods the node loses its connections. Thread-safe.
 */
final class GrantRequestReceiver {
    private static final Logger log = LoggerFactory.getLogger(GrantRequestReceiver.class);

    private static final Duration WINDOW = Duration.ofSeconds(1);

    /** Limits what one endpoint sends in a window: enough for a hundred connections that ask for a thousand rooms each. */
    private static final long MAX_BYTES = 4 << 20;

    /** The bytes that are counted for each request besides its own. */
    private static final long REQUEST_COST = 1 << 10;

    private static final int MAX_QUEUED = 20_000;

    private final PeerConnectionRegistry registry;
    private final AccessEnforcer enforcer;
    private final LongSupplier nanoTime;
    private final Map<Endpoint, Long> bytesInWindow = new HashMap<>();
    private long windowBeganNanos;

    GrantRequestReceiver(PeerConnectionRegistry registry, AccessEnforcer enforcer, LongSupplier nanoTime) {
        this.registry = registry;
        this.enforcer = enforcer;
        this.nanoTime = nanoTime;
    }

    /** Subscribes to the requests, on a connection that serves neither logins nor the store: peers decide how much arrives on it. */
    void follow(Connection connection) {
        Dispatcher requests = connection.createDispatcher(
                message -> receive(message.getSubject(), Objects.requireNonNullElse(message.getData(), new byte[0])));
        requests.setPendingLimits(MAX_QUEUED, 4 * MAX_BYTES);
        requests.subscribe(BusSubjects.ALL_GRANT_REQUESTS);
    }

    private void receive(String subject, byte[] bytes) {
        try {
            Endpoint sender = new Endpoint(subject.substring(subject.indexOf('.') + 1));
            if (registry.has(sender) && admit(sender, bytes.length + REQUEST_COST)) {
                apply(sender, GrantRequest.parse(bytes));
            }
        } catch (MalformedException e) {
            log.debug("a request for rooms is malformed: {}", e.getMessage());
        }
    }

    /** Counts a request, and returns whether its sender is within the limit. */
    private synchronized boolean admit(Endpoint sender, long cost) {
        long now = nanoTime.getAsLong();
        if (bytesInWindow.isEmpty() || now - windowBeganNanos > WINDOW.toNanos()) {
            bytesInWindow.clear();
            windowBeganNanos = now;
        }
        long sent = bytesInWindow.merge(sender, cost, Long::sum);
        if ((sent - cost) / MAX_BYTES < sent / MAX_BYTES) { // again for each multiple: it may have reconnected
            enforcer.closeLocal(sender, "has sent too many requests for rooms");
        }
        return sent < MAX_BYTES;
    }

    private void apply(Endpoint sender, GrantRequest request) {
        registry.find(new ConnectionId(request.serverId(), request.clientId()))
                .filter(connection -> connection.endpoint().equals(sender))
                .ifPresent(connection -> {
                    connection.request(request.rooms());
                    enforcer.accessMayHaveChanged(sender);
                });
    }
}
