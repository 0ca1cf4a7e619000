package io.unibus.streams.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Sends requests to JetStream. Throws {@link StreamUnavailableException} if none succeeds within the limit. Thread-safe. */
final class StreamRequests {
    /**
     * Limits one attempt. A request that is sent while there is no leader is dropped without an answer, so a longer
     * wait is useless.
     */
    private static final Duration ATTEMPT = Duration.ofMillis(500);

    private final ConnectionSource connections;
    private final LongSupplier nanoTime;
    private final boolean hasShortAttempts;

    interface Request<T> {
        T send(JetStreamManagement management) throws IOException, JetStreamApiException;
    }

    interface Exchange<T> {
        T run(StreamReplies replies) throws IOException, InterruptedException;
    }

    private interface Attempt<T> {
        T make(Connection connection, Duration limit) throws IOException, JetStreamApiException, InterruptedException;
    }

    StreamRequests(ConnectionSource connections, LongSupplier nanoTime, boolean hasShortAttempts) {
        this.connections = connections;
        this.nanoTime = nanoTime;
        this.hasShortAttempts = hasShortAttempts;
    }

    StreamRequests withShortAttempts() {
        return new StreamRequests(connections, nanoTime, /* hasShortAttempts= */ true);
    }

    /** Repeats a request of jnats, with short attempts, until it is answered. An error of JetStream is final. */
    <T> T manage(Duration limit, Request<T> request) {
        return retry(
                limit,
                ATTEMPT,
                (connection, attempt) -> request.send(connection.jetStreamManagement(
                        JetStreamOptions.builder().requestTimeout(attempt).build())));
    }

    boolean isInCluster(Duration limit) {
        return retry(
                limit,
                ATTEMPT,
                (connection, attempt) -> !Objects.toString(
                                connection.getServerInfo().getCluster(), "")
                        .isEmpty());
    }

    /** Repeats an exchange, with a new inbox each time. Unless attempts are short, a reply may take a third of the limit. */
    <T> T exchange(Duration limit, Exchange<T> exchange) {
        Duration longest =
                hasShortAttempts ? ATTEMPT : Duration.ofNanos(Math.max(ATTEMPT.toNanos(), limit.toNanos() / 3));
        return retry(limit, longest, (connection, attempt) -> {
            try (StreamReplies replies = new StreamReplies(connection, () -> attempt)) {
                return exchange.run(replies);
            }
        });
    }

    /** Runs an exchange once, with one limit for all its replies. */
    <T> T exchangeOnce(Duration limit, Exchange<T> exchange) {
        try (StreamReplies replies = new StreamReplies(connections.connection(), Deadline.in(limit, nanoTime)::left)) {
            return exchange.run(replies);
        } catch (IOException | StoreException | IllegalStateException e) {
            throw new StreamUnavailableException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw StreamRetry.interrupted();
        }
    }

    private <T> T retry(Duration limit, Duration longestAttempt, Attempt<T> request) {
        Deadline deadline = Deadline.in(limit, nanoTime);
        for (long left = limit.toNanos(); left > 0; left = deadline.left().toNanos()) {
            try {
                return request.make(
                        connections.connection(), Duration.ofNanos(Math.min(left, longestAttempt.toNanos())));
            } catch (JetStreamApiException e) {
                throw new StreamUnavailableException(e.getErrorDescription() + " (" + e.getApiErrorCode() + ")");
            } catch (IOException | StoreException | IllegalStateException e) {
                StreamRetry.pause(deadline, String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                throw StreamRetry.interrupted();
            }
        }
        throw new StreamUnavailableException("no time was left");
    }
}
