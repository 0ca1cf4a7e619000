package io.unibus.node.bus;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.NUID;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the messages on some subjects to a handler, and can wait until that has had them all. Thread-safe; closed by its creator. */
final class SubjectTap implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SubjectTap.class);

    /** Limits what waits for the handler. jnats drops the rest. */
    static final int MAX_PENDING_MESSAGES = 10_000;

    private static final long MAX_PENDING_BYTES = 16L << 20;
    private static final long MARKER_MILLIS = 100;
    private static final int MAX_MARKERS = 50;

    private final Connection connection;
    private final MessageHandler handler;
    private final String markerPrefix = "_INBOX." + NUID.nextGlobal() + ".";
    private final Map<String, CountDownLatch> markers = new ConcurrentHashMap<>();

    private volatile Optional<Dispatcher> dispatcher = Optional.empty();

    /** The number of dropped messages at the last warning. Used by the handler's thread alone. */
    private long warnedOf;

    SubjectTap(Connection connection, MessageHandler handler) {
        this.connection = connection;
        this.handler = handler;
    }

    /**
     * Subscribes, and returns when the server has the subscriptions.
     *
     * @throws IllegalStateException when it does not answer
     */
    void open(String... subjects) {
        Dispatcher created = connection.createDispatcher(this::take);
        dispatcher = Optional.of(created);
        created.setPendingLimits(MAX_PENDING_MESSAGES, MAX_PENDING_BYTES);
        created.subscribe(
                markerPrefix + "*",
                marker -> Optional.ofNullable(markers.get(marker.getSubject())).ifPresent(CountDownLatch::countDown));
        List.of(subjects).forEach(created::subscribe);
        catchUp();
    }

    private void take(Message message) throws InterruptedException {
        long dropped = dispatcher.orElseThrow().getDroppedCount();
        if (dropped > 10 * warnedOf) { // a lasting overload must not fill the log
            warnedOf = dropped;
            log.warn(
                    "this node was too slow to check {} messages of histories, so some may reach their readers late: lower its load",
                    dropped);
        }
        handler.onMessage(message);
    }

    /** Returns the number of messages that were taken from the queue, including the one that the handler has. */
    long taken() {
        return dispatcher.orElseThrow().getDeliveredCount();
    }

    /** Returns the number of messages that wait for the handler. */
    long pending() {
        return dispatcher.orElseThrow().getPendingMessageCount();
    }

    boolean isActive() {
        return dispatcher.filter(Dispatcher::isActive).isPresent();
    }

    /**
     * Waits until the handler has had what the server has sent so far. Unlike a flush, a marker queues behind those messages.
     *
     * @throws IllegalStateException when the server does not answer
     */
    void catchUp() {
        String subject = markerPrefix + NUID.nextGlobal();
        CountDownLatch arrived = new CountDownLatch(1);
        markers.put(subject, arrived);
        try {
            for (int sent = 0; sent < MAX_MARKERS; sent++) { // a full queue drops markers too
                connection.publish(subject, new byte[0]);
                if (arrived.await(MARKER_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
            throw new IllegalStateException("nats-server does not answer");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } finally {
            markers.remove(subject);
        }
    }

    @Override
    public void close() {
        dispatcher.filter(Dispatcher::isActive).ifPresent(connection::closeDispatcher);
    }
}
