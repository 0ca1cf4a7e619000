package io.unibus.node.demo;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.unibus.client.Identity;
import io.unibus.node.bus.keys.KeyLogin;
import io.unibus.node.bus.system.ConnectionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Subscribes to one subject of the bus over a plain NATS connection that has no room keys, to show the bytes that the
 * bus carries. It logs in as a member, since only members may subscribe. Closed by whoever connected it.
 */
final class BusTap implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final int LOGINS = 3;

    private final Connection connection;
    private final Subscription subscription;

    private BusTap(Connection connection, Subscription subscription) {
        this.connection = connection;
        this.subscription = subscription;
    }

    /** Logs in again after a failure, as a client does, since the server may be applying the member's new permissions. */
    static BusTap connect(String bus, Identity member, String subject) throws IOException, InterruptedException {
        for (int login = 1; ; login++) {
            try {
                return logIn(bus, member, subject);
            } catch (IOException e) {
                if (login == LOGINS) {
                    throw e;
                }
            }
        }
    }

    private static BusTap logIn(String bus, Identity member, String subject) throws IOException, InterruptedException {
        // This signs whatever the server sends, so the server must be trusted.
        KeyLogin login = new KeyLogin(member.endpoint().nkey(), member::sign);
        Connection connection = Nats.connect(ConnectionOptions.of(bus, "unibus demo", login)
                .connectionTimeout(LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build());
        try {
            Subscription subscription = connection.subscribe(subject);
            connection.flush(LIMIT);
            return new BusTap(connection, subscription);
        } catch (TimeoutException e) {
            connection.close();
            throw new IOException("the bus has not answered within " + LIMIT.toSeconds() + " s", e);
        }
    }

    /** Returns the payload of the next message; empty when none arrives within the limit. */
    Optional<byte[]> next(Duration limit) throws InterruptedException {
        return Optional.ofNullable(subscription.nextMessage(limit)).map(Message::getData);
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
