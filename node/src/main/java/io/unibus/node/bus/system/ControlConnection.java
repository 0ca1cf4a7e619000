package io.unibus.node.bus.system;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Options;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.KeyLogin;
import io.unibus.store.thread.DaemonWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of this node to its child, as the user of one account. It is restored automatically: jnats reconnects to
 * the same address, and this class logs in again when the child has another address or jnats has given up. Thread-safe;
 * closed by whoever created it.
 */
public final class ControlConnection implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControlConnection.class);

    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(2);
    /** Short at first: logins of reconnecting peers can only be decided once the node is connected. */
    private static final Duration RECONNECT_WAIT = Duration.ofMillis(10);

    private static final Duration LONG_RECONNECT_WAIT = Duration.ofMillis(100);
    private static final int SHORT_WAITS = 500;

    private static final Duration RETRY_WAIT = Duration.ofMillis(500);
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);
    private static final int PINGS_WITHOUT_ANSWER = 2;

    private final Supplier<String> url;
    private final Optional<SSLContext> tls;
    private final BusKeys user;
    private final Consumer<Connection> onLogin;
    private final Runnable onReconnect;
    private final int pingsWithoutAnswer;
    /** Logs in, one attempt at a time. */
    private final DaemonWorker logins = new DaemonWorker("bus-login");

    private volatile @Nullable Login login;
    private volatile boolean isWanted;

    /**
     * @param url returns the present address of the child
     * @param tls decides which certificates are trusted; empty if the child does not use TLS
     * @param onLogin creates the subscriptions of each new connection
     * @param onReconnect called when the connection is established again, after which messages may be missing
     */
    public ControlConnection(
            Supplier<String> url,
            Optional<SSLContext> tls,
            BusKeys user,
            Consumer<Connection> onLogin,
            Runnable onReconnect) {
        this(url, tls, user, onLogin, onReconnect, PINGS_WITHOUT_ANSWER);
    }

    /**
     * Returns a connection that stays open however long the child is paused or busy. Its pings only find a socket that the child has
     * closed. Other connections are closed when pings get no answer, so that their requests fail at once instead of arriving late.
     */
    public static ControlConnection patient(
            Supplier<String> url, Optional<SSLContext> tls, BusKeys user, Consumer<Connection> onLogin) {
        return new ControlConnection(url, tls, user, onLogin, () -> {}, Integer.MAX_VALUE);
    }

    private ControlConnection(
            Supplier<String> url,
            Optional<SSLContext> tls,
            BusKeys user,
            Consumer<Connection> onLogin,
            Runnable onReconnect,
            int pingsWithoutAnswer) {
        this.pingsWithoutAnswer = pingsWithoutAnswer;
        this.url = url;
        this.tls = tls;
        this.user = user;
        this.onLogin = onLogin;
        this.onReconnect = onReconnect;
    }

    /** @param subscribed the last connection at a server of which that server has processed the subscriptions */
    private record Login(Connection connection, String url, AtomicReference<@Nullable ConnectionId> subscribed) {}

    /**
     * Logs in, and returns when the server has processed the subscriptions of {@code onLogin}. If it is called several times,
     * the first login stays.
     *
     * @param limit the time within which attempts are repeated; on a starved machine a single one can time out
     * @throws IOException when no attempt succeeded within the limit, or before {@link #close}
     */
    public void open(Duration limit) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (login == null) {
            if (logins.isShutdown()) {
                throw new IOException("the node is stopping");
            }
            String address = url.get();
            try {
                if (adopt(logIn(address), null)) {
                    onReconnect.run();
                }
            } catch (IOException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                log.info("no login to nats-server at {} yet, trying again: {}", address, e.getMessage());
                Thread.sleep(RETRY_WAIT.toMillis());
            }
        }
    }

    /** Logs in like {@link #open}, but goes on trying in the background instead of failing. */
    public void openEventually(Duration limit) throws InterruptedException {
        try {
            open(limit);
        } catch (IOException e) {
            log.warn("the node cannot log in to its nats-server, trying again: {}", e.getMessage());
            isWanted = true;
            ensureLoginAfter(RETRY_WAIT);
        }
    }

    /**
     * Logs in again in the background, if the child has another address. To be called whenever the child has become
     * ready.
     */
    public void ensureLogin() {
        ensureLoginAfter(Duration.ZERO);
    }

    /** Returns the present connection, which may be reconnecting; empty before the first login. */
    public Optional<Connection> connection() {
        return Optional.ofNullable(login).map(Login::connection);
    }

    /** Returns whether the server has the subscriptions. After a reconnect, jnats calls itself connected before it has sent them. */
    public boolean isConnected() {
        @Nullable Login current = login;
        return current != null
                && isAt(current.connection(), current.subscribed().get());
    }

    private static boolean isAt(Connection connection, @Nullable ConnectionId id) {
        return connection.getStatus() == Connection.Status.CONNECTED
                && ConnectionId.of(connection).equals(id);
    }

    private void ensureLoginAfter(Duration wait) {
        logins.after(wait.toMillis(), this::logInAnewIfNeeded);
    }

    private void logInAnewIfNeeded() {
        @Nullable Login current = login;
        if (current == null && !isWanted) {
            return; // not opened yet
        }
        String wanted = "";
        try {
            wanted = url.get();
            if (current != null && current.url().equals(wanted) && !isClosed(current)) {
                return; // jnats reconnects
            }
            Login next = logIn(wanted);
            if (!adopt(next, current)) {
                return;
            }
            try {
                onReconnect.run();
                log.info("logged in to nats-server again, at {}", wanted);
            } finally {
                if (current != null) {
                    JnatsConnections.close(current.connection());
                }
            }
            if (isClosed(next)) { // closed before `connectionChanged` could recognize it
                ensureLogin();
            }
        } catch (IOException | RuntimeException e) {
            log.warn("the node cannot log in to its nats-server at {}, trying again: {}", wanted, e.getMessage());
            ensureLoginAfter(RETRY_WAIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes a login the present one. Closes it and returns false if another login or {@link #close} has come first. */
    private boolean adopt(Login next, @Nullable Login expected) {
        synchronized (this) {
            if (!logins.isShutdown() && Objects.equals(login, expected)) {
                login = next;
                return true;
            }
        }
        JnatsConnections.close(next.connection());
        return false;
    }

    private Login logIn(String address) throws IOException, InterruptedException {
        AtomicReference<@Nullable ConnectionId> subscribed = new AtomicReference<>();
        Options.Builder options = ConnectionOptions.of(address, "unibus node", new KeyLogin(user))
                .connectionTimeout(LOGIN_LIMIT)
                .maxReconnects(-1)
                // A handler instead of reconnectWait, whose jitter cannot be zero.
                .reconnectDelayHandler(rounds -> rounds < SHORT_WAITS ? RECONNECT_WAIT : LONG_RECONNECT_WAIT)
                .pingInterval(PING_INTERVAL)
                .maxPingsOut(pingsWithoutAnswer)
                .errorListener(new QuietErrors())
                .connectionListener((connection, event) -> {
                    if (event == ConnectionListener.Events.RESUBSCRIBED) {
                        confirmAfter(Duration.ZERO, connection, ConnectionId.of(connection), subscribed);
                    }
                    connectionChanged(connection, event);
                });
        tls.ifPresent(options::sslContext);
        Connection connection = JnatsConnections.open(options.build());
        try {
            ConnectionId id = ConnectionId.of(connection);
            onLogin.accept(connection);
            connection.flush(LOGIN_LIMIT);
            subscribed.compareAndSet(null, id);
        } catch (TimeoutException | IllegalStateException e) {
            JnatsConnections.close(connection);
            throw new IOException("it did not answer within " + LOGIN_LIMIT.toSeconds() + " s", e);
        } catch (InterruptedException | RuntimeException e) {
            JnatsConnections.close(connection);
            throw e;
        }
        return new Login(connection, address, subscribed);
    }

    /** Notes when the server has processed the subscriptions that jnats has sent again. Tries for as long as that connection lasts. */
    private void confirmAfter(
            Duration wait, Connection connection, ConnectionId id, AtomicReference<@Nullable ConnectionId> subscribed) {
        logins.after(wait.toMillis(), () -> {
            try {
                if (isAt(connection, id)) {
                    connection.flush(LOGIN_LIMIT);
                    subscribed.set(id);
                }
            } catch (TimeoutException | IllegalStateException e) {
                confirmAfter(RETRY_WAIT, connection, id, subscribed);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /**
     * Logs in again when jnats has closed the connection. It does so after two refusals, which can come from another
     * server on the old port.
     */
    private void connectionChanged(Connection connection, ConnectionListener.Events event) {
        @Nullable Login current = login;
        if (event == ConnectionListener.Events.RECONNECTED) {
            onReconnect.run();
        }
        if (event == ConnectionListener.Events.CLOSED
                && current != null
                && current.connection().equals(connection)) {
            ensureLogin();
        }
    }

    private static boolean isClosed(Login login) {
        return login.connection().getStatus() == Connection.Status.CLOSED;
    }

    @Override
    public void close() {
        logins.end();
        Optional<Connection> last;
        synchronized (this) { // waits for an adoption that has not seen the end
            last = connection();
        }
        last.ifPresent(JnatsConnections::close);
    }
}
