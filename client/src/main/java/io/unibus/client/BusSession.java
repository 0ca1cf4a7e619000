package io.unibus.client;

import io.nats.client.AuthenticationException;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The session of one identity on the bus, from the first login until it is closed: finds the nodes, maintains the
 * connection, and has the rooms opened after each new connection. Thread-safe; closed by {@link UnibusClient}.
 */
final class BusSession implements AutoCloseable {
    private static final Duration LOGIN_RETRY = Duration.ofMillis(250);
    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(15);
    private static final Duration GRANT_RETRY = Duration.ofMillis(250);
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;

    private final Endpoint self;
    private final ControlPlaneClient control;
    private final BusConnection bus;
    private final ClientTimer timer;
    /** Connects again. Has a thread of its own, since other tasks can wait for a node that does not answer over HTTP. */
    private final ClientTimer reconnecting;
    /** Opens rooms. Has a thread of its own for the same reason. */
    private final ClientTimer opening;

    private final AtomicBoolean askingForRefusal = new AtomicBoolean();
    private final ClientListener listener;
    private final RoomSource rooms;
    private final Consumer<Throwable> onEnd;
    private volatile List<BusNode> nodes = List.of();

    /** The rooms that this client subscribes to. */
    interface RoomSource {
        List<RoomChannel> channels();

        /** Reconciles the rooms with the node's list. */
        void update();
    }

    /** @param onEnd called with the reason when the client cannot continue */
    BusSession(ClientConfig config, ClientTimer timer, RoomSource rooms, Consumer<Throwable> onEnd) {
        this.self = config.identity().endpoint();
        this.control = config.controlPlane();
        this.timer = timer;
        this.listener = config.listener();
        this.rooms = rooms;
        this.onEnd = onEnd;
        this.reconnecting = new ClientTimer(1, onEnd);
        this.opening = new ClientTimer(1, onEnd);
        this.bus = new BusConnection(
                this::busUrls,
                new BusLogin(config.identity(), BusSession::warnOfForeignNonce),
                BusSubjects.inbox(self),
                config.tls(),
                new ConnectionEvents());
    }

    private static void warnOfForeignNonce() {
        ClientLog.warn("the bus asked to sign something that is not a nonce, and nothing was signed: do not trust"
                + " this node, and ask its operator");
    }

    BusConnection bus() {
        return bus;
    }

    /**
     * Finds the nodes and logs in.
     *
     * @throws UnreachableException when no node answers, or none on the bus
     * @throws RevokedException when this identity is not let in
     */
    void open() {
        try {
            fetchNodes();
            openBus();
        } catch (ProblemException e) {
            throw isRefusal(e) ? new RevokedException(self, e) : e;
        } catch (AuthenticationException e) {
            throw new RevokedException(self, e);
        } catch (IOException e) {
            throw new UnreachableException(
                    "cannot connect to the bus at " + busUrls() + " (" + e.getMessage()
                            + "): check that it can be reached from here, as " + control.preferred() + " can",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnreachableException("interrupted while connecting to the bus", e);
        }
        bus.subscribe(BusSubjects.hints(self), hint -> scheduleUpdate());
    }

    /**
     * Opens the connection, with retries: a node that cannot decide about a login yet delays it, and a later attempt
     * finds it decided.
     */
    private void openBus() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LOGIN_LIMIT.toNanos();
        while (true) {
            try {
                bus.open();
                return;
            } catch (IOException e) {
                if (e instanceof AuthenticationException || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                ClientLog.debug("not logged in to the bus yet: {0}", e.getMessage());
                Thread.sleep(LOGIN_RETRY.toMillis());
            }
        }
    }

    /** Returns whether a node refuses this identity, and not only a request, for example because a clock is wrong. */
    private static boolean isRefusal(ProblemException e) {
        return e.status() == FORBIDDEN || (e.status() == UNAUTHORIZED && !e.isTemporary());
    }

    /** Returns the bus addresses of the nodes, beginning with the node that answers over HTTP. */
    private List<URI> busUrls() {
        URI preferred = control.preferred();
        return nodes.stream()
                .sorted(Comparator.comparing(node -> !node.http().equals(preferred)))
                .map(BusNode::nats)
                .toList();
    }

    /** Connects again if the connection was lost without an event, which the NATS library can drop. */
    void checkConnection() {
        bus.reportLoss();
    }

    /** Fetches the list of nodes. */
    void fetchNodes() {
        nodes = control.nodes();
        control.addNodes(nodes.stream().map(BusNode::http).toList());
    }

    /** Schedules a reconciliation of the rooms with the node's list. */
    void scheduleUpdate() {
        timer.submit(() -> {
            try {
                rooms.update();
            } catch (ClientException e) {
                ClientLog.debug("cannot refresh the rooms yet: {0}", e.getMessage());
            }
        });
    }

    /** Schedules the opening of rooms whose subscriptions the bus has not confirmed on this connection. */
    void scheduleOpen(List<RoomChannel> channels, Duration delay) {
        opening.after(delay, () -> {
            try {
                open(channels);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void open(List<RoomChannel> channels) throws InterruptedException {
        channels.forEach(RoomChannel::retrySubscription);
        String generation = bus.generation();
        if (bus.flush()) { // after which a denied subscription has been reported
            channels.forEach(channel -> channel.open(generation));
        } else if (!generation.isEmpty() && bus.generation().equals(generation)) {
            scheduleOpen(channels, Duration.ZERO); // the server was only slow; otherwise the next connection opens them
        }
    }

    /** Connects to any of the nodes again, and repeats that until it succeeds or this identity is refused. */
    private void reconnect() {
        try {
            bus.open();
            return;
        } catch (IOException e) {
            ClientLog.debug("not logged in to the bus yet: {0}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (askingForRefusal.compareAndSet(false, true)) {
            timer.submit(this::askWhetherRefused);
        }
        reconnecting.after(LOGIN_RETRY, this::reconnect);
    }

    /**
     * Asks a node over HTTP for the current nodes, and so also whether this identity is refused for good, which the bus
     * does not say. If it is, ends the client.
     */
    private void askWhetherRefused() {
        try {
            fetchNodes();
        } catch (ProblemException e) {
            if (isRefusal(e)) {
                onEnd.accept(new RevokedException(self, e));
            } else {
                ClientLog.debug("no node could be asked for the others: {0}", e.getMessage());
            }
        } catch (ClientException e) {
            ClientLog.debug("no node could be asked for the others: {0}", e.getMessage());
        } finally {
            askingForRefusal.set(false);
        }
    }

    private final class ConnectionEvents implements BusConnection.Listener {
        @Override
        public void connected(String server) {
            listener.onConnected(server);
            scheduleOpen(rooms.channels(), Duration.ZERO);
            scheduleUpdate();
        }

        @Override
        public void disconnected(String reason) {
            reconnecting.submit(() -> {
                listener.onDisconnected(reason);
                reconnect();
            });
        }

        @Override
        public void forbidden(String subject) {
            rooms.channels().stream()
                    .filter(channel -> channel.forbidden(subject))
                    .forEach(channel -> scheduleOpen(List.of(channel), GRANT_RETRY));
        }

        @Override
        public void failed(Throwable failure) {
            onEnd.accept(failure);
        }
    }

    @Override
    public void close() {
        reconnecting.close();
        opening.close();
        bus.close();
    }
}
