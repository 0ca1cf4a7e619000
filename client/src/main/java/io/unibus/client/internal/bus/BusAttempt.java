package io.unibus.client.internal.bus;

import io.nats.client.AuthenticationException;
import io.unibus.client.internal.http.HttpProxy;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** One attempt to make a link at one address, on a thread of its own. Thread-safe. Its owner takes the link or cancels it. */
final class BusAttempt {
    /** The time for a server's greeting, from the first packet on, before the next address is tried too. */
    private static final Duration HEAD_START = Duration.ofMillis(300);

    /** The same for what comes before the first packet: looking up the name, and loading classes. */
    private static final Duration PREPARATION = Duration.ofSeconds(1);

    /** A last bound, for a slow lookup or a name with many addresses. jnats limits the time for each address. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Connects and logs in. */
    interface Login {
        BusLink at(BusAttempt attempt) throws IOException, InterruptedException;
    }

    private final URI address;
    private final Optional<HttpProxy> proxy;
    private final Optional<SSLContext> tls;
    private final BiPredicate<String, String> isExpected;

    // Guarded by this attempt.
    private long begin;
    private long silentFrom;
    private boolean isGreeted;
    private boolean isLoginSent;
    private boolean isCancelled;
    private Runnable hangUp = () -> {};
    private Optional<BusLink> link = Optional.empty();
    private Optional<IOException> failure = Optional.empty();
    private @Nullable Throwable reason;

    /**
     * @param tls the trusted certificates, with which TLS is required; empty for those of the platform
     * @param isExpected tests the id and the name of the server
     */
    BusAttempt(
            URI address, Optional<HttpProxy> proxy, Optional<SSLContext> tls, BiPredicate<String, String> isExpected) {
        this.address = address;
        this.proxy = proxy;
        this.tls = tls;
        this.isExpected = isExpected;
    }

    URI address() {
        return address;
    }

    Optional<HttpProxy> proxy() {
        return proxy;
    }

    @Override
    public String toString() {
        return address.toString();
    }

    BusTransport transport() {
        return BusTransport.of(address);
    }

    Optional<SSLContext> tls() {
        return tls;
    }

    /** Returns the port of the address, or the default of its scheme. */
    int port() {
        if (address.getPort() >= 0) {
            return address.getPort();
        }
        return switch (address.getScheme()) {
            case "ws" -> 80;
            case "wss" -> 443;
            default -> 4222;
        };
    }

    /** @param onEnd called when there is a link or a failure */
    synchronized void start(ThreadFactory threads, Login login, Runnable onEnd) {
        begin = System.nanoTime();
        silentFrom = begin + PREPARATION.toNanos();
        threads.newThread(() -> {
                    run(login);
                    onEnd.run();
                })
                .start();
    }

    private void run(Login login) {
        try {
            BusLink made = login.at(this);
            if (!offer(made)) {
                made.close();
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            fail(e);
        }
    }

    private synchronized boolean offer(BusLink made) {
        link = isCancelled ? link : Optional.of(made);
        return !isCancelled;
    }

    private synchronized void fail(Exception thrown) {
        failure = Optional.of(
                thrown instanceof AuthenticationException refusal
                        ? refusal
                        : inPlainWords(Objects.requireNonNullElse(reason, thrown)));
    }

    /** Fails an attempt that has no link yet, without waiting for jnats to give up. */
    synchronized void refuse(String error) {
        if (link.isEmpty()) {
            fail(new IOException(error));
        }
    }

    private IOException inPlainWords(Throwable cause) {
        if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
            return new IOException(isLoginSent() ? "no answer to the login" : "no answer", cause);
        }
        if (cause instanceof UnknownHostException) {
            return new IOException("its host has no address", cause);
        }
        return cause instanceof IOException known ? known : new IOException(cause.toString(), cause);
    }

    /**
     * Notes why the attempt may fail, which jnats does not throw. Keeps the first reason, but prefers any other to a refused
     * connection, since a name can have several addresses.
     */
    synchronized void noteReason(Exception reported) {
        if (reason == null || reason instanceof SocketException) {
            reason = reported instanceof ExecutionException ? reported.getCause() : reported;
        }
    }

    /** Notes that a connection is about to be made, and how it is ended early. */
    synchronized void dials(Runnable end) {
        hangUp = end;
        silentFrom = System.nanoTime() + HEAD_START.toNanos();
    }

    /**
     * Notes the greeting of a server.
     *
     * @throws IOException when nothing may be sent to it
     */
    synchronized void greetedBy(String id, String name) throws IOException {
        if (isCancelled) {
            throw new IOException("it is no longer needed");
        }
        if (!isExpected.test(id, name)) {
            throw new IOException("a nats-server of another bus answers there");
        }
        isGreeted = true;
    }

    synchronized void sendsLogin() {
        isLoginSent = true;
    }

    synchronized boolean isGreeted() {
        return isGreeted;
    }

    synchronized boolean isLoginSent() {
        return isLoginSent;
    }

    /** Returns whether the head start is over without a greeting. */
    synchronized boolean isSilent() {
        return !isGreeted && System.nanoTime() - silentFrom >= 0;
    }

    synchronized Optional<BusLink> link() {
        return link;
    }

    synchronized Optional<IOException> failure() {
        boolean isLate = link.isEmpty() && System.nanoTime() - begin >= LIMIT.toNanos();
        return failure.or(() -> isLate ? Optional.of(new IOException("no answer")) : Optional.empty());
    }

    /** Ends the attempt and with it its thread, or closes its link. */
    void cancel() {
        Runnable end;
        synchronized (this) {
            isCancelled = true;
            end = link.<Runnable>map(made -> made::close).orElse(hangUp);
        }
        end.run();
    }
}
