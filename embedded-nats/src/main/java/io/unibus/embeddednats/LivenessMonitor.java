package io.unibus.embeddednats;

import io.unibus.embeddednats.ReadinessProbe.Outcome;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries a ready child periodically on its own thread, and records in {@link ServerLifecycle} whether it answers.
 * There is one for each child; the supervisor closes it.
 *
 * <p>It only observes. It does not end a child that hangs: a busy or paused machine, a debugger or a slow disk look
 * the same, and ending the child would disconnect every client. The caller decides, by {@link NatsServer#isAnswering}.
 */
final class LivenessMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LivenessMonitor.class);
    /** The number of failed queries after which the child counts as hanging; one can fail on a busy machine. */
    private static final int FAILURES_IN_A_ROW = 2;

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(1);

    private final ServerLifecycle lifecycle;
    private final String serverId;
    private final Supplier<ReadinessProbe.Result> query;
    private final Thread thread = ServerThreads.create("nats-server-liveness", this::run);
    private int failures;
    private volatile boolean closed;

    /**
     * Creates a monitor. Call {@link #start} to begin.
     *
     * @param serverId the id of the child that is queried
     * @param query must have a time limit
     */
    LivenessMonitor(ServerLifecycle lifecycle, String serverId, Supplier<ReadinessProbe.Result> query) {
        this.lifecycle = lifecycle;
        this.serverId = serverId;
        this.query = query;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!lifecycle.await(() -> closed, failures == 0 ? INTERVAL : INTERVAL_AFTER_FAILURE)) {
                check();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Queries the child once and records the result. */
    void check() {
        ReadinessProbe.Result result = queryOnce();
        if (closed) {
            return;
        }
        // A reload refuses the logins that it meets, and a server that refuses does not hang.
        if (result.outcome() == Outcome.READY || result.outcome() == Outcome.LOGIN_REFUSED) {
            if (failures >= FAILURES_IN_A_ROW) {
                log.info("nats-server answers again");
            }
            failures = 0;
            lifecycle.answering(serverId, true);
        } else if (++failures == FAILURES_IN_A_ROW) {
            log.warn("nats-server is running and does not answer: {}", result.problem());
            lifecycle.answering(serverId, false);
        }
    }

    /** Returns the result of one query. An exception counts as a failed query, so that it does not end the thread. */
    private ReadinessProbe.Result queryOnce() {
        try {
            return query.get();
        } catch (RuntimeException e) {
            return new ReadinessProbe.Result(Outcome.NOT_YET, "the query failed: " + e);
        }
    }

    /** Stops the monitor without waiting. A query under way ends by its time limit, and its result is ignored. */
    @Override
    public void close() {
        closed = true;
        lifecycle.wake();
    }
}
