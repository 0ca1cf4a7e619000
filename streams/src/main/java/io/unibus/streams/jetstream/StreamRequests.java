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
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Sends requests to JetStream. Throws {@link StreamUnavailableException} if none succeeds within the limit. Thread-safe. */
final class StreamRequests {
    /** The time after which a cheap request is sent again. One that is sent while there is no leader gets no answer. */
    private static final Duration SHORT_ATTEMPT = Duration.ofMillis(500);

    /** The least time to wait for a reply. It is longer than a round trip on a slow link. */
    private static final Duration ATTEMPT = Duration.ofMillis(750);

    /** Limits the growing attempts of jnats, which drops a late answer. */
    private static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(3);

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
        T make(Connection connection, Deadline deadline)
                throws IOException, JetStreamApiException, InterruptedException;
    }

    StreamRequests(ConnectionSource connections, LongSupplier nanoTime, boolean hasShortAttempts) {
        this.connections = connections;
        this.nanoTime = nanoTime;
        this.hasShortAttempts = hasShortAttempts;
    }

    StreamRequests withShortAttempts() {
        return new StreamRequests(connections, nanoTime, /* hasShortAttempts= */ true);
    }

    /** Repeats a request of jnats, with growing attempts, until it is answered. An error of JetStream is final. */
    <T> T manage(Duration limit, Request<T> request) {
        return retry(limit, (connection, deadline) -> {
            Duration grown = ATTEMPT.plus(limit.minus(deadline.left()));
            Duration attempt = within(deadline, Collections.min(List.of(grown, LONGEST_ATTEMPT)));
            return request.send(connection.jetStreamManagement(
                    JetStreamOptions.builder().requestTimeout(attempt).build()));
        });
    }

    /** Shortens a time to what is left, but never to zero, which jnats takes for no limit. */
    private static Duration within(Deadline deadline, Duration time) {
        return Duration.ofMillis(Math.max(1, Math.min(deadline.left().toMillis(), time.toMillis())));
    }

    boolean isInCluster(Duration limit) {
        return retry(
                limit,
                (connection, deadline) -> !Objects.toString(
                                connection.getServerInfo().getCluster(), "")
                        .isEmpty());
    }

    /**
     * Repeats an exchange that fails, with a new inbox each time. Unless attempts are short, a request is sent again after a third of
     * the limit. Its first reply may take the whole limit.
     */
    <T> T exchange(Duration limit, Exchange<T> exchange) {
        Duration longest = hasShortAttempts ? ATTEMPT : Collections.max(List.of(ATTEMPT, limit.dividedBy(3)));
        Duration resendAfter = hasShortAttempts ? SHORT_ATTEMPT : longest;
        return retry(limit, (connection, deadline) -> {
            Duration attempt = within(deadline, longest);
            try (StreamReplies replies = new StreamReplies(connection, () -> attempt, resendAfter, deadline)) {
                return exchange.run(replies);
            }
        });
    }

    /** Runs an exchange once, with one limit for all its replies. */
    <T> T exchangeOnce(Duration limit, Exchange<T> exchange) {
        return exchangeOnce(limit, limit, exchange);
    }

    /** Runs an exchange once, but sends a request again that has no reply after some time. */
    <T> T exchangeOnce(Duration limit, Duration resendAfter, Exchange<T> exchange) {
        Deadline deadline = Deadline.in(limit, nanoTime);
        try (StreamReplies replies =
                new StreamReplies(connections.connection(), deadline::left, resendAfter, deadline)) {
            return exchange.run(replies);
        } catch (IOException | StoreException | IllegalStateException e) {
            throw new StreamUnavailableException(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw StreamRetry.interrupted();
        }
    }

    private <T> T retry(Duration limit, Attempt<T> request) {
        Deadline deadline = Deadline.in(limit, nanoTime);
        while (!deadline.hasPassed()) {
            try {
                return request.make(connections.connection(), deadline);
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
