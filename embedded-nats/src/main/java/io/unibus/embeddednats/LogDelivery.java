package io.unibus.embeddednats;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Queues log lines without blocking, and passes them to a {@link LogListener} on its own thread. The supervisor closes
 * it.
 */
final class LogDelivery implements AutoCloseable {
    static final int CAPACITY = 1000;

    private static final Logger log = LoggerFactory.getLogger(LogDelivery.class);
    private static final long CLOSE_LIMIT_MILLIS = 500;
    /** Marks the end of the queue. Real lines have at least the level INFO. */
    private static final LogLine END = new LogLine(Level.TRACE, "");

    private final LogListener listener;
    private final BlockingQueue<LogLine> queue = new ArrayBlockingQueue<>(CAPACITY);
    private final Thread thread = ServerThreads.create("nats-server-log-listener", this::run);
    private boolean dropping;

    LogDelivery(LogListener listener) {
        this.listener = listener;
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a line, or drops it when the queue is full or its level is below INFO. Not thread-safe: the lines of one
     * child end before those of the next begin.
     */
    void offer(LogLine line) {
        if (line.level().toInt() < Level.INFO.toInt()) {
            return;
        }
        boolean full = !queue.offer(line);
        if (full && !dropping) {
            log.warn("the listener of nats-server's log is too slow; lines are dropped");
        }
        dropping = full;
    }

    private void run() {
        try {
            for (LogLine line = queue.take(); !line.equals(END); line = queue.take()) {
                deliver(line);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void deliver(LogLine line) {
        try {
            listener.said(line);
        } catch (RuntimeException e) {
            log.error("a listener of nats-server's log failed at: {}", line.message(), e);
        }
    }

    /** Waits half a second for the delivery of the queued lines. The thread ends after them in any case. */
    @Override
    public void close() {
        try {
            if (!queue.offer(END)) {
                queue.clear();
                boolean ignored = queue.offer(END);
            }
            thread.join(CLOSE_LIMIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
