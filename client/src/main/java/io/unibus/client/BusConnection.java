package io.unibus.client;

import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.ReadListener;
import io.nats.client.Statistics;
import io.nats.client.Subscription;
import io.nats.client.api.ServerInfo;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a peer to the bus. When it is lost, the listener is called, and {@link #open} makes another one with
 * the same subscriptions. The NATS library does not reconnect by itself, because it would first send what it had queued,
 * and so out of order.
 *
 * <p>Handlers and the listener are called on the thread that notices the event, usually the library's reader. So a message
 * reaches its room's worker without waking a dispatcher in between, and a denial is reported before a later {@link #flush}
 * returns. Thread-safe; closed by {@link UnibusClient}.
 */
final class BusConnection implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);
    private static final int PINGS_WITHOUT_ANSWER = 2;
    private static final int MAX_QUEUED = 16_384;
    /** The time-out with which the library does not wait; with zero it would wait for ever. */
    private static final @Nullable Duration NO_WAIT = null;
    /** Longer than it takes to notice a dead connection, which ends the wait too. */
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(10);

    /** True if the library has discarded the last message of this thread, as it does after an interrupt. */
    private static final ThreadLocal<Boolean> discarded = ThreadLocal.withInitial(() -> false);

    private static final Pattern VIOLATION = Pattern.compile(
            "permissions violation for (subscription|publish) to \"([^\"]+)\".*", Pattern.CASE_INSENSITIVE);

    private final Supplier<List<URI>> servers;
    private final BusLogin login;
    private final String inboxPrefix;
    private final Optional<SSLContext> tls;
    private final Listener listener;
    private final Map<String, MessageHandler> handlers = new ConcurrentHashMap<>();
    private volatile @Nullable Attachment current;
    private volatile boolean closed;

    /** Held during a flush, or the counter of flushes would count those of others. */
    private final ReentrantLock flushing = new ReentrantLock();

    /**
     * A connection to one server.
     *
     * @param subscriptions by subject; guarded by the {@code BusConnection}
     * @param generation a text that is unique for it
     * @param reported true from when the listener has been told of the connection until it is told of the loss
     */
    private record Attachment(
            Connection connection,
            Map<String, Subscription> subscriptions,
            String server,
            String generation,
            AtomicBoolean reported) {
        void subscribe(String subject) {
            unsubscribe(subject); // an earlier subscription may have been denied
            subscriptions.put(subject, connection.subscribe(subject));
        }

        void unsubscribe(String subject) {
            Optional.ofNullable(subscriptions.remove(subject)).ifPresent(Subscription::unsubscribe);
        }
    }

    /** Receives events of the connection. Must not block. */
    interface Listener {
        /** Handles a new connection, the first or a later one. */
        void connected(String server);

        /** Handles the loss of the connection, after which {@link #open} must be called. */
        void disconnected(String reason);

        /** Handles that the server denied a subscription to a subject, or a publication on it. */
        void forbidden(String subject);

        /** Handles what a handler has thrown, after which the client cannot continue. */
        void failed(Throwable failure);
    }

    /**
     * @param servers the addresses of the nodes' buses, the preferred one first; called for each new connection
     * @param tls the trusted certificates; empty for a bus without TLS
     */
    BusConnection(
            Supplier<List<URI>> servers,
            BusLogin login,
            String inboxPrefix,
            Optional<SSLContext> tls,
            Listener listener) {
        this.servers = servers;
        this.login = login;
        this.inboxPrefix = inboxPrefix;
        this.tls = tls;
        this.listener = listener;
    }

    /**
     * Connects, and renews the existing subscriptions. Tries the node of the last connection after all others.
     *
     * @throws AuthenticationException when the bus refused the login
     * @throws IOException when no node's bus was reached
     */
    void open() throws IOException, InterruptedException {
        @Nullable Attachment last = current;
        String[] urls = servers.get().stream()
                .map(URI::toString)
                .sorted(Comparator.comparing(url -> last != null && url.equals(last.server())))
                .toArray(String[]::new);
        Options.Builder options = Options.builder()
                .servers(urls)
                .noRandomize()
                .noEcho() // each message of one's own would be received again
                .connectionName("unibus client")
                .authHandler(login)
                .inboxPrefix(inboxPrefix)
                .connectionTimeout(CONNECT_LIMIT)
                .maxReconnects(0)
                .pingInterval(PING_INTERVAL)
                .maxPingsOut(PINGS_WITHOUT_ANSWER)
                .maxMessagesInOutgoingQueue(MAX_QUEUED)
                .callbackExecutor(new DirectExecutorService())
                .readListener(new MessageDelivery())
                .errorListener(new ConnectionErrors())
                .dataPortType(FilteredDataPort.class.getName())
                .connectionListener(this::connectionChanged);
        tls.ifPresent(options::sslContext);
        Connection connection = Nats.connect(options.build());
        Attachment next = attach(connection);
        if (closed) {
            connection.close();
            return;
        }
        listener.connected(next.server());
        next.reported().set(true);
        reportLoss(); // the event was ignored until now
    }

    private synchronized Attachment attach(Connection connection) throws IOException, InterruptedException {
        try {
            ServerInfo info = connection.getServerInfo();
            Attachment next = new Attachment(
                    connection,
                    new HashMap<>(),
                    String.valueOf(connection.getConnectedUrl()),
                    info.getServerId() + "/" + info.getClientId(),
                    new AtomicBoolean());
            handlers.keySet().forEach(next::subscribe);
            current = next;
            return next;
        } catch (IllegalStateException e) {
            connection.close();
            throw new IOException("the new connection was lost at once", e);
        }
    }

    /** Tells the listener that the connection was lost, if it was and the listener does not know. */
    void reportLoss() {
        @Nullable Attachment now = current;
        if (!closed
                && now != null
                && now.connection().getStatus() == Connection.Status.CLOSED
                && now.reported().compareAndSet(true, false)) {
            @Nullable String error = now.connection().getLastError();
            listener.disconnected(error == null || error.isEmpty() ? "the node closed it, or did not answer" : error);
        }
    }

    /**
     * Subscribes to a subject, on this and each later connection. Messages of all subjects are handled one after
     * another.
     *
     * @param handler must not block, since nothing is read from the connection meanwhile
     */
    synchronized void subscribe(String subject, MessageHandler handler) {
        handlers.put(subject, handler);
        @Nullable Attachment now = current;
        if (now != null) {
            try {
                now.subscribe(subject);
            } catch (IllegalStateException e) { // closed; the next connection subscribes
                ClientLog.debug("not subscribed to {0} yet: {1}", subject, e.getMessage());
            }
        }
    }

    /** Retries a subscription that the server denied. */
    synchronized void subscribeAgain(String subject) {
        MessageHandler handler = handlers.get(subject);
        if (handler != null) {
            subscribe(subject, handler);
        }
    }

    /** Ends a subscription, unless the subject has another handler by now. */
    synchronized void unsubscribe(String subject, MessageHandler handler) {
        if (!handlers.remove(subject, handler)) {
            return;
        }
        @Nullable Attachment now = current;
        if (now != null) {
            try {
                now.unsubscribe(subject);
            } catch (IllegalStateException e) { // closed, so there is no subscription
                ClientLog.debug("not unsubscribed from {0}: {1}", subject, e.getMessage());
            }
        }
    }

    /**
     * Queues a message for sending, also on a thread that is interrupted.
     *
     * @param generation the connection to send it on, see {@link #generation}
     * @return whether that connection accepted it; if not, nothing was sent
     */
    boolean publish(String generation, String subject, @Nullable Headers headers, byte[] bytes) {
        @Nullable Attachment now = current;
        if (now == null
                || !now.generation().equals(generation)
                || now.connection().getStatus() != Connection.Status.CONNECTED) {
            return false;
        }
        boolean interrupted = false;
        try {
            do {
                interrupted |= Thread.interrupted();
                discarded.set(false);
                now.connection().publish(subject, headers, bytes);
            } while (discarded.get() && Thread.currentThread().isInterrupted());
            return !discarded.get();
        } catch (IllegalStateException e) { // closed, or its queue is full
            return false;
        } catch (IllegalArgumentException e) { // the server has announced limits that no node has
            ClientLog.warn("leaving the bus at {0}, which refuses a valid message: {1}", now.server(), e.getMessage());
            disconnect(now);
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits until the server has received all queued messages. On a slow network, that takes as long as to send them.
     *
     * @return whether it has. Messages that were queued on an earlier connection, with another {@link #generation}, may
     *     be lost all the same
     */
    boolean flush() throws InterruptedException {
        @Nullable Attachment now = current;
        if (now == null) {
            return false;
        }
        Statistics statistics = now.connection().getStatistics();
        flushing.lockInterruptibly();
        try {
            if (!isConnected()) {
                return false;
            }
            long before = statistics.getFlushCounter();
            now.connection().flush(FLUSH_LIMIT);
            return statistics.getFlushCounter() > before; // the library also returns when it could not ask the server
        } catch (TimeoutException | IllegalStateException e) {
            return false;
        } finally {
            flushing.unlock();
        }
    }

    /** Returns a text that is unique for each connection to a server; empty while there is none. */
    String generation() {
        @Nullable Attachment now = current;
        return now == null || now.connection().getStatus() != Connection.Status.CONNECTED ? "" : now.generation();
    }

    boolean isConnected() {
        return !generation().isEmpty();
    }

    private void connectionChanged(Connection connection, ConnectionListener.Events event) {
        if (event == ConnectionListener.Events.CLOSED) {
            reportLoss();
        }
    }

    /** Takes each message from the queue of its subscription as soon as the library has put it there. */
    private final class MessageDelivery implements ReadListener {
        @Override
        public void message(String operation, Message message) {
            @Nullable Subscription subscription = message.getSubscription();
            try {
                if (subscription != null && dequeue(subscription)) {
                    handlers.getOrDefault(subscription.getSubject(), ignored -> {})
                            .onMessage(message);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                listener.failed(e); // the library would hide an exception, and stop reading after an error
            }
        }

        /** Empties the queue of a subscription, and returns whether that is still active. */
        private boolean dequeue(Subscription subscription) throws InterruptedException {
            try {
                var unused = subscription.nextMessage(NO_WAIT);
                return true;
            } catch (IllegalStateException e) {
                return false;
            }
        }
    }

    private final class ConnectionErrors implements ErrorListener {
        @Override
        public void errorOccurred(Connection connection, String error) {
            Matcher violation = VIOLATION.matcher(error);
            if (violation.matches()) {
                listener.forbidden(violation.group(2));
            } else {
                ClientLog.debug("the bus reports an error: {0}", error);
            }
        }

        @Override
        public void exceptionOccurred(Connection connection, Exception failure) {
            ClientLog.debug("exception on the connection to the bus: {0}", failure);
        }

        @Override
        public void messageDiscarded(Connection connection, Message message) {
            discarded.set(true);
        }
    }

    @Override
    public void close() {
        closed = true;
        @Nullable Attachment now = current;
        if (now != null) {
            disconnect(now);
        }
    }

    private static void disconnect(Attachment attachment) {
        try {
            attachment.connection().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
