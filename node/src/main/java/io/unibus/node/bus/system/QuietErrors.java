package io.unibus.node.bus.system;

import io.nats.client.Connection;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs connection errors at debug level only, since the supervisor of the child reports the cause. An {@link Error} in a
 * handler of messages goes to the thread's handler of uncaught exceptions, which ends the node.
 */
final class QuietErrors implements ErrorListener {
    private static final Logger log = LoggerFactory.getLogger(QuietErrors.class);

    private static final long REPORT_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final AtomicLong dropReportedAt = new AtomicLong(System.nanoTime() - REPORT_INTERVAL_NANOS);

    /** Logs that messages were dropped, at most once a minute. */
    @Override
    public void slowConsumerDetected(Connection connection, Consumer consumer) {
        long now = System.nanoTime();
        long last = dropReportedAt.get();
        if (now - last >= REPORT_INTERVAL_NANOS && dropReportedAt.compareAndSet(last, now)) {
            log.warn(
                    "messages from nats-server arrive faster than this node handles them, so some were dropped. If they were"
                            + " records, reads fail until the node has read them again. If this lasts, give the host more processors");
        }
    }

    @Override
    public void errorOccurred(Connection connection, String error) {
        log.debug("connection to nats-server: {}", error);
    }

    @Override
    public void exceptionOccurred(Connection connection, Exception e) {
        if (e.getCause() instanceof Error error) { // as jnats passes it on
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
            return;
        }
        log.debug("connection to nats-server", e);
    }
}
