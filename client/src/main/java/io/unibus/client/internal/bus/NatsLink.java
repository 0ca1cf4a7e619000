package io.unibus.client.internal.bus;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.ReadListener;
import io.nats.client.Statistics;
import io.nats.client.Subscription;
import io.nats.client.api.ServerInfo;
import io.nats.client.impl.Headers;
import io.unibus.client.internal.http.ProxySettings;
import io.unibus.client.internal.http.SlowDownloads;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.StoredTimes;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.RoomHint;
import io.unibus.protocol.RoomId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A link through jnats. The library must not reconnect by itself, because it would first send what it had queued, and so out
 * of order. Events come on its reader, so that a message reaches its room without a dispatcher in between.
 */
public final class NatsLink implements BusLink {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);

    /** Longer, since it takes more round trips. */
    private static final Duration WEBSOCKET_CONNECT_LIMIT = Duration.ofSeconds(4);

    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);

    /** {@link LinkWatch} decides when a connection is dead. The library would count pings that wait behind a large message. */
    private static final int UNLIMITED_PINGS = Integer.MAX_VALUE;

    private static final int MAX_QUEUED = 16_384;

    /** The time-out with which the library does not wait; with zero it would wait for ever. */
    private static final @Nullable Duration NO_WAIT = null;

    /** A last bound, for a slow network. A dead connection ends the wait within seconds. */
    private static final Duration FLUSH_LIMIT = Duration.ofMinutes(5);

    private static final String MESSAGE_ID = "Nats-Msg-Id";
    private static final byte[] NO_BYTES = {};
    private static final Pattern VIOLATION = Pattern.compile(
            "permissions violation for (subscription|publish) to \"([^\"]+)\".*", Pattern.CASE_INSENSITIVE);

    private final Connection connection;
    private final Endpoint self;
    private final String server;
    private final AtomicLong discarded;
    private final Map<String, Subscription> subscriptions = new ConcurrentHashMap<>();

    /** Held during a flush, or the library's counter of flushes would count those of others. It guards nothing else. */
    private final ReentrantLock flushing = new ReentrantLock();

    private NatsLink(Connection connection, Endpoint self, URI server, AtomicLong discarded) {
        this.connection = connection;
        this.self = self;
        this.server = server.toString();
        this.discarded = discarded;
    }

    /**
     * Returns the connector of one client, which remembers what has worked.
     *
     * @param tls the trusted certificates; empty for those of the platform
     * @param transports those that may be used
     */
    public static Connector connector(
            BusLogin login, String inboxPrefix, Optional<SSLContext> tls, Set<BusTransport> transports) {
        BusDialer dialer = new BusDialer(transports, tls, ProxySettings.ofProcess()::proxyFor);
        return (servers, rooms, events) -> dialer.connect(servers, attempt -> {
            AtomicLong discarded = new AtomicLong();
            AtomicLong pongs = new AtomicLong();
            AtomicReference<BusDataPort> port = new AtomicReference<>();
            Options options = optionsFor(attempt)
                    .noEcho()
                    .connectionName(RoomHint.CLIENT_NAME)
                    .authHandler(login)
                    .token(GrantRequest.loginToken(rooms).toCharArray())
                    .inboxPrefix(inboxPrefix)
                    .maxReconnects(0)
                    .pingInterval(PING_INTERVAL)
                    .maxPingsOut(UNLIMITED_PINGS)
                    .maxMessagesInOutgoingQueue(MAX_QUEUED)
                    .callbackExecutor(new DirectExecutorService())
                    .readListener(new MessageDelivery(events, pongs, new StoredTimes()))
                    .errorListener(new ConnectionErrors(events, discarded, attempt, port))
                    .connectionListener((connection, event) -> {
                        if (event == ConnectionListener.Events.CLOSED && attempt.isLoginSent()) {
                            events.lost();
                        }
                    })
                    .build();
            ScheduledExecutorService timers = options.getScheduledExecutor(); // ends with the connection
            Connection connection = Nats.connect(options);
            new WatchedLine(Objects.requireNonNull(port.get()), connection.getStatistics(), pongs).watchOn(timers);
            return new NatsLink(connection, login.endpoint(), attempt.address(), discarded);
        });
    }

    /** Returns the options that say where to connect. A WebSocket, its proxy and its TLS are hidden from the library. */
    private static Options.Builder optionsFor(BusAttempt attempt) throws UnknownHostException {
        Options.Builder options = Options.builder().dataPortType(BusDataPort.class.getName());
        if (attempt.transport() == BusTransport.WEBSOCKET) {
            return options.server("nats://" + firstHop(attempt)).connectionTimeout(WEBSOCKET_CONNECT_LIMIT);
        }
        attempt.tls().ifPresent(options::sslContext);
        return options.server(attempt.address().toString()).connectionTimeout(CONNECT_LIMIT);
    }

    /** Returns the host and port to connect to. A proxy's name is resolved here, since the library refuses one with "_". */
    private static String firstHop(BusAttempt attempt) throws UnknownHostException {
        if (attempt.proxy().isEmpty()) {
            return attempt.address().getHost() + ":" + attempt.port();
        }
        InetSocketAddress proxy = attempt.proxy().get().address();
        String host = InetAddress.getAllByName(proxy.getHostString())[0].getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + proxy.getPort();
    }

    @Override
    public String server() {
        return server;
    }

    @Override
    public boolean isOpen() {
        return connection.getStatus() == Connection.Status.CONNECTED;
    }

    @Override
    public String reasonOfEnd() {
        @Nullable String error = connection.getLastError();
        // A denial ends no connection, but stays the last error.
        return error == null || error.isEmpty() || VIOLATION.matcher(error).matches()
                ? "the node closed it, or did not answer"
                : error;
    }

    @Override
    public void subscribe(String subject) {
        unsubscribe(subject);
        try {
            subscriptions.put(subject, connection.subscribe(subject));
        } catch (IllegalStateException e) {
            ClientLog.debug("not subscribed to {0} on a link that has ended: {1}", subject, e.getMessage());
        }
    }

    @Override
    public void unsubscribe(String subject) {
        try {
            Optional.ofNullable(subscriptions.remove(subject)).ifPresent(Subscription::unsubscribe);
        } catch (IllegalStateException e) {
            ClientLog.debug("not unsubscribed from {0} on a link that has ended: {1}", subject, e.getMessage());
        }
    }

    @Override
    public void requestRooms(List<RoomId> rooms) {
        ServerInfo info = connection.getServerInfo();
        for (int from = 0; from < rooms.size(); from += GrantRequest.MAX_ROOMS) {
            List<RoomId> part = rooms.subList(from, Math.min(rooms.size(), from + GrantRequest.MAX_ROOMS));
            GrantRequest request = new GrantRequest(info.getServerId(), info.getClientId(), part);
            publish(BusSubjects.grantRequests(self), "", request.toBytes()); // repeated while denied
        }
    }

    @Override
    public boolean publish(String subject, String id, byte[] bytes) {
        return publish(subject, null, id.isEmpty() ? null : new Headers().put(MESSAGE_ID, id), bytes);
    }

    @Override
    public boolean request(String subject, String replyTo, byte[] bytes) {
        return publish(subject, replyTo, null, bytes);
    }

    private boolean publish(String subject, @Nullable String replyTo, @Nullable Headers headers, byte[] bytes) {
        long before = discarded.get();
        try {
            connection.publish(subject, replyTo, headers, bytes);
            return discarded.get() == before;
        } catch (IllegalStateException e) { // closed, or its queue is full
            return false;
        } catch (IllegalArgumentException e) { // the server has announced limits that no node has
            ClientLog.warn("leaving the bus at {0}, which refuses a valid message: {1}", server, e.getMessage());
            close();
            return false;
        }
    }

    @Override
    public boolean flush() {
        Statistics statistics = connection.getStatistics();
        flushing.lock();
        try {
            if (!isOpen()) {
                return false;
            }
            long before = statistics.getFlushCounter();
            connection.flush(FLUSH_LIMIT);
            return statistics.getFlushCounter() > before; // the library also returns when it could not ask the server
        } catch (TimeoutException | IllegalStateException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            flushing.unlock();
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private record WatchedLine(BusDataPort port, Statistics statistics, AtomicLong pongs) implements LinkWatch.Line {
        void watchOn(ScheduledExecutorService timers) {
            LinkWatch watch = new LinkWatch(this, System::nanoTime);
            Runnable check = () -> {
                if (!watch.check()) {
                    port.hangUp();
                }
            };
            long millis = LinkWatch.INTERVAL.toMillis();
            try {
                var unused = timers.scheduleWithFixedDelay(check, millis, millis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                ClientLog.debug("a link has ended right after its login");
            }
        }

        @Override
        public LinkWatch.Traffic traffic() {
            return new LinkWatch.Traffic(
                    port.bytesWritten(), port.reads(), statistics.getPings(), pongs.get(), SlowDownloads.progress());
        }

        @Override
        public boolean isServerAlive(Duration limit) {
            return port.isServerAlive(limit);
        }
    }

    /** Takes each message from the queue of its subscription as soon as the library has put it there. */
    private record MessageDelivery(Events events, AtomicLong pongs, StoredTimes times) implements ReadListener {
        @Override
        public void protocol(String operation, @Nullable String text) {
            if (operation.equals("PONG")) {
                pongs.incrementAndGet();
            }
        }

        @Override
        public void message(String operation, Message message) {
            @Nullable Subscription subscription = message.getSubscription();
            try {
                if (subscription != null && dequeue(subscription)) {
                    events.arrived(convert(subscription.getSubject(), message));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                events.failed(e); // the library would hide an exception, and stop reading after an error
            }
        }

        /** Empties the queue of a subscription, and returns whether that is still active. */
        private static boolean dequeue(Subscription subscription) throws InterruptedException {
            try {
                subscription.nextMessage(NO_WAIT);
                return true;
            } catch (IllegalStateException e) {
                return false;
            }
        }

        /** Converts a message. The server's headers come after any of the same name from the publisher. */
        private BusMessage convert(String subject, Message message) {
            if (subject.endsWith(".*") && message.isStatusMessage()) {
                return new BusMessage(subject, message.getSubject(), 0, Optional.empty(), NO_BYTES);
            }
            byte @Nullable [] data = message.getData(); // null when the publisher's headers look like a status message
            byte[] bytes = data == null ? NO_BYTES : data;
            @Nullable Headers headers = message.getHeaders();
            if (headers == null) {
                return new BusMessage(subject, "", 0, Optional.empty(), bytes);
            }
            @Nullable String id = headers.getFirst(MESSAGE_ID);
            return new BusMessage(
                    subject,
                    id == null || id.length() > StoredFrame.MAX_ID_LENGTH ? "" : id,
                    position(headers.getLast("Nats-Sequence")),
                    times.parse(headers.getLast("Nats-Time-Stamp")),
                    bytes,
                    Objects.requireNonNullElse(headers.getLast(RoomHint.HEADER), ""));
        }

        private static long position(@Nullable String text) {
            try {
                return text == null ? 0 : Long.parseLong(text);
            } catch (NumberFormatException e) {
                return 0;
            }
        }
    }

    private record ConnectionErrors(
            Events events, AtomicLong discarded, BusAttempt attempt, AtomicReference<BusDataPort> port)
            implements BusDataPort.Carrier {
        @Override
        public void created(BusDataPort latest) {
            port.set(latest);
        }

        @Override
        public void errorOccurred(Connection connection, String error) {
            Matcher violation = VIOLATION.matcher(error);
            if (violation.matches()) {
                events.denied(violation.group(2));
            } else {
                ClientLog.debug("the bus reports an error: {0}", error);
                if (events.isFurtherLink()) {
                    attempt.refuse(error);
                }
            }
        }

        @Override
        public void exceptionOccurred(Connection connection, Exception failure) {
            attempt.noteReason(failure);
            ClientLog.debug("exception on the connection to the bus: {0}", failure);
        }

        @Override
        public void messageDiscarded(Connection connection, Message message) {
            discarded.incrementAndGet();
        }
    }
}
