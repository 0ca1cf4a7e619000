package io.unibus.store.kv;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.unibus.store.errors.StoreUnavailableException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the republished entries of a bucket by a plain NATS subscription. Entries that arrive while the backlog is full
 * are dropped, which the follower notices as a gap. Thread-safe.
 */
public final class JetStreamRepublishSubscription implements RepublishSubscription {
    /** An entry takes about a kilobyte besides its value, so the default of the client library would fill the heap. */
    static final int MAX_BACKLOG_ENTRIES = 10_000;

    private static final long MAX_BACKLOG_BYTES = 16L << 20;

    private final ConnectionSource connections;
    private final KvBucket bucket;
    private @Nullable Connection subscribed;
    private volatile @Nullable Dispatcher dispatcher;
    private volatile boolean delivering;
    private boolean closed;

    public JetStreamRepublishSubscription(ConnectionSource connections, KvBucket bucket) {
        this.connections = connections;
        this.bucket = bucket;
    }

    @Override
    public synchronized Session attach(Consumer<BucketEntry> sink) {
        Connection connection = connected();
        if (closed) {
            throw unavailable("the store is closed", null);
        }
        Session session = sessionOf(connection);
        if (connection != subscribed) {
            release();
            try {
                Dispatcher created = connection.createDispatcher();
                created.setPendingLimits(MAX_BACKLOG_ENTRIES, MAX_BACKLOG_BYTES);
                dispatcher = created;
                subscribed = connection;
                created.subscribe(bucket.republishSubject(">"), message -> deliver(message, sink));
            } catch (IllegalStateException e) {
                release();
                throw unavailable("the connection was closed", e);
            }
        }
        return session;
    }

    private void deliver(Message message, Consumer<BucketEntry> sink) {
        delivering = true;
        try {
            EntryDecoder.of(bucket, message).ifPresent(sink);
        } finally {
            delivering = false;
        }
    }

    @Override
    public boolean hasBacklog() {
        Dispatcher present = dispatcher;
        return (present != null && present.getPendingMessageCount() > 0) || delivering;
    }

    @Override
    public Session session() {
        return sessionOf(connected());
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }

    private Connection connected() {
        Connection connection = connections.connection();
        if (connection.getStatus() != Connection.Status.CONNECTED) {
            throw unavailable("the connection is " + connection.getStatus(), null);
        }
        return connection;
    }

    private static Session sessionOf(Connection connection) {
        return new Session(
                connection,
                String.valueOf(connection.getServerInfo().getServerId()),
                connection.getStatistics().getReconnects());
    }

    private void release() {
        Connection connection = subscribed;
        Dispatcher old = dispatcher;
        subscribed = null;
        dispatcher = null;
        if (connection != null && old != null) {
            try {
                connection.closeDispatcher(old);
            } catch (IllegalStateException | IllegalArgumentException e) {
                // The connection is closed, and its dispatchers with it.
                return;
            }
        }
    }

    private static StoreUnavailableException unavailable(String why, @Nullable Throwable cause) {
        return new StoreUnavailableException("there is no connection to a server: " + why + "; try again", cause);
    }
}
