package io.unibus.node.history.stream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Repeats requests to JetStream within a time limit, and then throws {@link HistoryUnavailableException}. Thread-safe. */
public final class StreamRequests {
    /**
     * Limits one attempt. A request that is sent while there is no leader is dropped without an answer, so a longer
     * wait is useless.
     */
    private static final Duration ATTEMPT = Duration.ofMillis(500);

    private static final long PAUSE_MILLIS = 20;

    private final ConnectionSource connections;
    private final LongSupplier nanoTime;

    public StreamRequests(ConnectionSource connections, LongSupplier nanoTime) {
        this.connections = connections;
        this.nanoTime = nanoTime;
    }

    interface Request<T> {
        T send(JetStreamManagement management) throws IOException, JetStreamApiException;
    }

    public interface Attempt<T> {
        /** @param limit of the attempt */
        T make(Connection connection, Duration limit) throws IOException, JetStreamApiException, InterruptedException;
    }

    <T> T retry(Duration limit, Request<T> request) {
        return retry(limit, (connection, attempt) -> request.send(management(connection, attempt)));
    }

    /** Sends a request, with short attempts, until it is answered or the limit is over. */
    <T> T retry(Duration limit, Attempt<T> request) {
        return retry(limit, ATTEMPT, request);
    }

    /** Sends a request that may take long, as a purge does. An attempt gets a third of the limit. */
    public <T> T retryPatiently(Duration limit, Attempt<T> request) {
        return retry(limit, Duration.ofNanos(Math.max(ATTEMPT.toNanos(), limit.toNanos() / 3)), request);
    }

    public interface Exchange<T> {
        T run(StreamReplies replies) throws IOException, InterruptedException;
    }

    /** Runs an exchange as {@link #retryPatiently} does, with a new inbox for each attempt. */
    public <T> T exchange(Duration limit, Exchange<T> exchange) {
        return retryPatiently(limit, (connection, attempt) -> {
            try (StreamReplies replies = new StreamReplies(connection, attempt)) {
                return exchange.run(replies);
            }
        });
    }

    private <T> T retry(Duration limit, Duration longestAttempt, Attempt<T> request) {
        long deadline = nanoTime.getAsLong() + limit.toNanos();
        String problem = "no time was left";
        for (long left = limit.toNanos(); left > 0; left = deadline - nanoTime.getAsLong()) {
            try {
                Duration attempt = Duration.ofNanos(Math.min(left, longestAttempt.toNanos()));
                return request.make(connections.connection(), attempt);
            } catch (JetStreamApiException e) {
                throw new HistoryUnavailableException(e.getErrorDescription() + " (" + e.getApiErrorCode() + ")");
            } catch (IOException | StoreException | IllegalStateException e) {
                problem = String.valueOf(e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new HistoryUnavailableException("interrupted");
            }
            pause();
        }
        throw new HistoryUnavailableException(problem);
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("interrupted");
        }
    }

    private static JetStreamManagement management(Connection connection, Duration limit) throws IOException {
        return connection.jetStreamManagement(
                JetStreamOptions.builder().requestTimeout(limit).build());
    }
}
