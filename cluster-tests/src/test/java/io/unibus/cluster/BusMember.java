package io.unibus.cluster;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.GrantRequest;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A plain jnats client of the bus that logs in with the NKey of an identity. It reconnects for ever, every 50 ms, unless
 * {@link #withDefaults} made it. The factory methods begin a login and do not wait for its end.
 */
public final class BusMember implements AutoCloseable {
    private final AtomicInteger losses = new AtomicInteger();
    private final AtomicLong firstLoss = new AtomicLong();
    private volatile boolean letIn;
    private volatile @Nullable Connection connection;

    private BusMember() {}

    /** Begins to log in to one server. */
    public static BusMember of(String url, Identity identity) {
        return begin(persistent(optionsOf(url, identity)));
    }

    /** Begins to log in to one server under a connection name. */
    public static BusMember named(String url, Identity identity, String name) {
        return begin(persistent(optionsOf(url, identity).connectionName(name)));
    }

    /** Begins to log in to one of several servers, with the defaults of jnats for when and how often it tries. */
    public static BusMember withDefaults(List<String> urls, Identity identity) {
        return begin(optionsOf(String.join(",", urls), identity));
    }

    /** Begins to log in to the first of several servers. */
    public static BusMember inOrder(List<String> urls, Identity identity) {
        return begin(persistent(optionsOf(String.join(",", urls), identity).noRandomize()));
    }

    /** Begins to log in to one server over TLS. */
    public static BusMember of(String url, Identity identity, SSLContext trust) {
        return begin(persistent(optionsOf(url, identity).sslContext(trust)));
    }

    /** Begins to log in to a node with TLS, for only these rooms. It never moves to another node. */
    public static BusMember pinnedTo(ClusterNode node, Identity identity, List<RoomId> rooms) {
        return begin(persistent(optionsOf("tls://" + node.nats(), identity))
                .sslContext(node.trust().orElseThrow())
                .token(GrantRequest.loginToken(rooms).toCharArray())
                .ignoreDiscoveredServers());
    }

    private static Options.Builder optionsOf(String url, Identity identity) {
        return Options.builder()
                .server(url)
                .authHandler(loginOf(identity.endpoint(), identity))
                .inboxPrefix("_INBOX." + identity.endpoint().nkey() + ".");
    }

    /** Begins to log in to one server as somebody else, with a signature of its own. */
    public static BusMember pretending(String url, Endpoint claimed, Identity signer) {
        return begin(persistent(Options.builder().server(url).authHandler(loginOf(claimed, signer))));
    }

    /** Begins to log in to one server as nobody. */
    public static BusMember withoutIdentity(String url) {
        return begin(persistent(Options.builder().server(url)));
    }

    private static Options.Builder persistent(Options.Builder builder) {
        return builder.maxReconnects(-1).reconnectWait(Duration.ofMillis(50));
    }

    private static BusMember begin(Options.Builder builder) {
        BusMember member = new BusMember();
        Options options = builder.connectionListener((connection, event) -> member.changed(connection, event))
                .errorListener(new ErrorListener() {})
                .build();
        try {
            Nats.connectAsynchronously(options, true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
        return member;
    }

    private synchronized void changed(Connection from, ConnectionListener.Events event) {
        connection = from;
        letIn |= event == ConnectionListener.Events.CONNECTED || event == ConnectionListener.Events.RECONNECTED;
        boolean over = event == ConnectionListener.Events.DISCONNECTED || event == ConnectionListener.Events.CLOSED;
        if (letIn && over) { // an attempt that failed tells of its end as well
            losses.incrementAndGet();
            firstLoss.compareAndSet(0, System.nanoTime());
        }
    }

    private static AuthHandler loginOf(Endpoint claimed, Identity signer) {
        return new AuthHandler() {
            @Override
            public byte[] sign(byte[] nonce) {
                return signer.sign(nonce);
            }

            @Override
            public char[] getID() {
                return claimed.nkey().toCharArray();
            }

            @Override
            public char @Nullable [] getJWT() {
                return null;
            }
        };
    }

    public boolean isConnected() {
        return status().filter(Connection.Status.CONNECTED::equals).isPresent();
    }

    /** Returns whether it has given up for good. */
    public boolean isClosed() {
        return status().filter(Connection.Status.CLOSED::equals).isPresent();
    }

    private Optional<Connection.Status> status() {
        return Optional.ofNullable(connection).map(Connection::getStatus);
    }

    /** Returns how often it has lost its connection. */
    public int losses() {
        return losses.get();
    }

    /** Returns when it was disconnected for the first time, by the clock of this process. */
    public long firstLoss() {
        return firstLoss.get();
    }

    public void publish(String subject, String text) {
        connected().publish(subject, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Publishes a text with the text itself as the message's id, so that a history stores it only once, and with a
     * subject for the answer. The caller does not learn whether it was sent, and has to repeat it.
     */
    public void publishOnce(String subject, @Nullable String reply, String text) {
        Headers headers = new Headers();
        headers.put("Nats-Msg-Id", text);
        try {
            connected().publish(subject, reply, headers, text.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalStateException notConnected) {
            // the caller repeats it
        }
    }

    /**
     * Passes the text of each message on a subject to a listener. Returns when the server knows of the subscription.
     */
    public void subscribe(String subject, Consumer<String> listener) {
        listen(subject, bytes -> listener.accept(new String(bytes, StandardCharsets.UTF_8)));
    }

    /**
     * Passes the bytes of each message on a subject to a listener. Returns when the server knows of the subscription.
     */
    public void listen(String subject, Consumer<byte[]> listener) {
        onMessage(subject, message -> listener.accept(message.getData()));
    }

    /** Passes each message on a subject to a listener, with its headers. Returns when the server knows of the subscription. */
    public void onMessage(String subject, Consumer<Message> listener) {
        Connection present = connected();
        present.createDispatcher(listener::accept).subscribe(subject);
        try {
            present.flush(HangLimit.DURATION);
        } catch (TimeoutException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Waits until what it publishes on a subject comes back to it. A late echo counts too, so that attempts can be short. */
    public void awaitEcho(String subject, Duration limit) {
        CountDownLatch heard = new CountDownLatch(1);
        Dispatcher dispatcher = connected().createDispatcher();
        try {
            Polling.everyMillis(50).await("an echo on " + subject, limit, () -> {
                dispatcher.subscribe(subject, message -> heard.countDown());
                publish(subject, "echo");
                return heard.await(5, TimeUnit.MILLISECONDS);
            });
        } finally {
            connected().closeDispatcher(dispatcher);
        }
    }

    /** Returns whether what it publishes to its own inbox comes back to it. */
    public boolean hearsOwnInbox(Identity identity) {
        String subject = "_INBOX." + identity.endpoint().nkey() + ".echo";
        try {
            Subscription subscription = connected().subscribe(subject);
            publish(subject, "echo");
            boolean heard = subscription.nextMessage(HangLimit.DURATION) != null;
            subscription.unsubscribe();
            return heard;
        } catch (IllegalStateException notConnected) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private Connection connected() {
        return Optional.ofNullable(connection).orElseThrow(() -> new IllegalStateException("not connected yet"));
    }

    /** Waits until it hears what a client of the library publishes in an unencrypted room. */
    public void awaitHearing(BusRoom speaker, String subject) {
        AtomicBoolean isHeard = new AtomicBoolean();
        listen(subject, bytes -> isHeard.set(true));
        Await.until("a message of the library's client", HangLimit.DURATION, () -> {
            var unused = speaker.publish("hello");
            Await.pause(Duration.ofMillis(200));
            return isHeard.get();
        });
    }

    @Override
    public void close() {
        try {
            Connection present = connection;
            if (present != null) {
                present.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
