package io.unibus.node.bus;

import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.cli.trust.TrustedCa;
import io.unibus.client.internal.http.CertificateLapse;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.bus.keys.KeyLogin;
import io.unibus.node.bus.system.ConnectionOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the account of the replicated store, or of the histories, for commands on the node's host. Does not reconnect. Closed by
 * whoever created it.
 */
public final class ControlAccount implements AutoCloseable {
    private static final Duration LOGIN_LIMIT = Duration.ofSeconds(5);
    /** The time within which the bus has denied a request that it does not answer. */
    private static final Duration DENIAL_LIMIT = Duration.ofSeconds(2);

    /** The message of jnats when the server does not offer TLS. */
    private static final String NO_TLS_THERE = "SSL connection wanted by client.";

    /** The message of jnats when the server requires TLS. */
    private static final String TLS_ONLY = "SSL required by server.";

    private final Connection connection;
    private final String url;
    private final Path clusterKey;
    private final Optional<SSLContext> tls;

    private ControlAccount(Connection connection, String url, Path clusterKey, Optional<SSLContext> tls) {
        this.connection = connection;
        this.url = url;
        this.clusterKey = clusterKey;
        this.tls = tls;
    }

    /**
     * Logs in to the bus of any node.
     *
     * @param url {@code nats://host:port} or {@code tls://host:port} of any node
     * @param ca the CA certificate that the bus's certificate must be signed with; if empty, Java's trusted authorities
     *     for {@code tls:}, and no TLS for {@code nats:}
     * @throws FatalException when the bus does not answer, does not accept the key, or is not trusted
     */
    public static ControlAccount logIn(String url, Path clusterKey, Optional<Path> ca) {
        Optional<SSLContext> trusted = ca.map(TrustedCa::contextOf)
                .or(() -> url.startsWith("tls:") ? Optional.of(TrustedCa.platformContext()) : Optional.empty());
        return logInTrusting(url, clusterKey, trusted);
    }

    /**
     * Logs in to the bus of any node, with the given TLS context.
     *
     * @param tls decides which certificates are trusted; empty for a connection without TLS
     * @throws FatalException when the bus does not answer, does not accept the key, or is not trusted
     */
    public static ControlAccount logInTrusting(String url, Path clusterKey, Optional<SSLContext> tls) {
        return logIn(url, clusterKey, tls, BusAccounts.CONTROL);
    }

    /**
     * Logs in to the account of the histories on the same bus, with a connection of its own.
     *
     * @throws FatalException when the bus does not answer, or has no such account
     */
    public ControlAccount logInToHistories() {
        return logIn(url, clusterKey, tls, BusAccounts.HISTORY);
    }

    /**
     * Logs in to the system account on the same bus, with a connection of its own.
     *
     * @throws FatalException when the bus does not answer
     */
    public ControlAccount logInToSystem() {
        return logIn(url, clusterKey, tls, BusAccounts.SYS);
    }

    private static ControlAccount logIn(String url, Path clusterKey, Optional<SSLContext> tls, String accountName) {
        BusKeys user = BusKeys.user(ClusterKey.loadExisting(clusterKey), accountName);
        LastError error = new LastError();
        Options.Builder options = ConnectionOptions.of(url, "unibus command", new KeyLogin(user))
                .hostnameResolveMode(
                        Options.HostnameResolveMode.HappyEyeballs) // or TLS checks the address, not the name
                .connectionTimeout(LOGIN_LIMIT)
                .noReconnect()
                .errorListener(error);
        tls.ifPresent(options::sslContext);
        try {
            try {
                ControlAccount account = new ControlAccount(Nats.connect(options.build()), url, clusterKey, tls);
                account.requireRights(error);
                return account;
            } catch (AuthenticationException e) {
                throw refused(url, clusterKey, e);
            } catch (IOException e) {
                throw refused(url, clusterKey, error.orElse(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNAVAILABLE, "interrupted while logging in to the bus", e);
        }
    }

    /** Requires that this is no login of a peer: with bus-auth {@code off}, the bus takes a key that it does not know for one. */
    private void requireRights(LastError error) throws InterruptedException {
        @Nullable Message answer = connection.request("$SYS.REQ.USER.INFO", new byte[0], DENIAL_LIMIT);
        if (answer == null && error.denied) {
            close();
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    clusterKey + " is not the key of the cluster at " + url
                            + ": name the right one with --cluster-key");
        }
    }

    private static FatalException refused(String url, Path clusterKey, Throwable e) {
        Throwable root = rootOf(e);
        String reason =
                Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
        Optional<CertificateLapse> lapse = CertificateLapse.in(e);
        if (lapse.isPresent()) {
            return new FatalException(
                    ExitCode.CONFIGURATION,
                    "the bus at " + url + " is not trusted (" + lapse.get().reason() + "): "
                            + lapse.get().advice(),
                    e);
        }
        if (e instanceof SSLException) {
            return new FatalException(
                    ExitCode.CONFIGURATION,
                    "the certificate of the bus at " + url + " is not trusted (" + reason
                            + "): name the certificate of its authority with --ca, and use a host name of the"
                            + " certificate in the URL",
                    e);
        }
        if (reason.equals(NO_TLS_THERE)) {
            return new FatalException(
                    ExitCode.CONFIGURATION,
                    "the bus at " + url + " does not use TLS, but --ca, UNIBUS_CA or a URL with tls: requires it:"
                            + " leave these out if you trust the network",
                    e);
        }
        if (reason.equals(TLS_ONLY)) {
            return new FatalException(
                    ExitCode.CONFIGURATION,
                    "the bus at " + url + " requires TLS: name the certificate of its authority with --ca",
                    e);
        }
        return new FatalException(
                ExitCode.UNAVAILABLE,
                "cannot log in to the bus at " + url + " (" + reason + "): check that a node runs there, and that "
                        + clusterKey + " is its cluster's key",
                e);
    }

    private static Throwable rootOf(Throwable e) {
        Throwable cause = e.getCause();
        return cause == null ? e : rootOf(cause);
    }

    public Connection connection() {
        return connection;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Captures why a login failed: jnats reports that to its listener, after throwing an exception without the reason.
     */
    private static final class LastError implements ErrorListener {
        private final CompletableFuture<Throwable> reason = new CompletableFuture<>();
        private volatile boolean denied;

        @Override
        public void errorOccurred(Connection connection, String error) {
            denied |= error.toLowerCase(Locale.ROOT).startsWith("permissions violation");
        }

        Throwable orElse(IOException thrown) throws InterruptedException {
            try {
                return reason.get(1, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException untold) {
                return thrown;
            }
        }

        @Override
        public void exceptionOccurred(Connection connection, Exception e) {
            Throwable cause = e;
            for (Throwable next = e; next != null && !(cause instanceof SSLException); next = next.getCause()) {
                cause = next;
            }
            reason.complete(cause);
        }
    }
}
