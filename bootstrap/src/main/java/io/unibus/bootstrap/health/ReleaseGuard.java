package io.unibus.bootstrap.health;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.bootstrap.JoinNegotiation;
import io.unibus.bootstrap.JoinRefusedException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from joining running nodes below {@link RecordKind#LEAST_LEVEL}, which could not read what it writes. It learns their
 * levels from their heartbeats. Thread-safe; ends with its connection.
 */
public final class ReleaseGuard implements JoinNegotiation.Precondition {
    private static final Logger log = LoggerFactory.getLogger(ReleaseGuard.class);

    private final Connection connection;
    private final String inbox;
    private final Map<String, Heartbeat> lastByName = new ConcurrentHashMap<>();

    private ReleaseGuard(Connection connection) {
        this.connection = connection;
        this.inbox = connection.createInbox();
    }

    /** Begins to listen on a connection to the account in which nodes send messages to each other. */
    public static ReleaseGuard listenOn(Connection connection) {
        ReleaseGuard guard = new ReleaseGuard(connection);
        Dispatcher dispatcher = connection.createDispatcher(guard::note);
        dispatcher.subscribe(HeartbeatExchange.SUBJECT + "*");
        dispatcher.subscribe(guard.inbox);
        return guard;
    }

    /** Returns which of the nodes are too old for this release, and what to do; empty if none is. */
    public static Optional<String> objectionTo(Collection<Heartbeat> nodes) {
        List<String> tooOld = nodes.stream()
                .filter(Heartbeat::isTooOld)
                .map(node -> "node " + node.name() + " runs unibus " + node.version())
                .distinct()
                .sorted()
                .toList();
        return tooOld.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        String.join(" and ", tooOld) + ", which cannot read what this release writes. No records were"
                                + " written. To do: stop all nodes, upgrade them, and start them again");
    }

    @Override
    public Optional<String> reasonToWait(Set<String> running) {
        Map<String, Heartbeat> heard = Map.copyOf(lastByName);
        objectionTo(heard.values()).ifPresent(objection -> {
            throw new JoinRefusedException(objection, /* diverged= */ false);
        });
        ask();
        return running.stream()
                .filter(name -> !heard.containsKey(name))
                .sorted()
                .findFirst()
                .map(name -> "node " + name + " runs, but has not reported its release yet");
    }

    /** Asks for heartbeats, so that a start need not wait for the next ones. */
    private void ask() {
        try {
            connection.publish(HeartbeatExchange.REQUESTS, inbox, new byte[0]);
        } catch (IllegalStateException disconnected) {
            log.debug("the nodes cannot be asked for their heartbeats now", disconnected);
        }
    }

    private void note(Message message) {
        Heartbeat.parse(message.getData()).ifPresent(node -> lastByName.put(node.name(), node));
    }
}
