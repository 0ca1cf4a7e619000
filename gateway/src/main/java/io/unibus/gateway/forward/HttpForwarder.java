package io.unibus.gateway.forward;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends requests to one server. It follows no redirect, uses no proxy, and never sends a request twice. Thread-safe.
 *
 * <p>Each request has its own connection. A server may close a pooled one just as a request is written, and nobody could then
 * tell whether that request has run.
 */
public final class HttpForwarder {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);

    /** Finds the addresses of a name. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final HttpTarget target;
    private final Resolver resolver;
    private final Supplier<SSLSocketFactory> tls;

    public HttpForwarder(HttpTarget target) {
        this(target, InetAddress::getAllByName, () -> (SSLSocketFactory) SSLSocketFactory.getDefault());
    }

    HttpForwarder(HttpTarget target, Resolver resolver, Supplier<SSLSocketFactory> tls) {
        this.target = target;
        this.resolver = resolver;
        this.tls = tls;
    }

    /**
     * Sends a request, and returns when the head of the response has arrived. The body of the request may still be on its way.
     * The wait lasts until the server responds or closes, or this thread is interrupted.
     *
     * @throws ServerUnreachableException when nothing was sent
     * @throws IOException when the request may have run. After an interrupt, the thread's flag stays set.
     */
    public ForwardResponse send(ForwardRequest request) throws IOException {
        ServerConnection connection = connect();
        RequestSender sender = new RequestSender(request, connection);
        try {
            sender.start(target.authority());
            ForwardResponse response =
                    new ForwardResponse(ServerResponse.read(connection.input(), request), connection, sender);
            if (response.status() == ServerResponse.SWITCHING_PROTOCOLS) {
                sender.startTunnel();
            }
            return response;
        } catch (IOException | RuntimeException | Error e) {
            connection.close();
            sender.throwIfBodyFailed();
            throw e;
        }
    }

    private ServerConnection connect() throws IOException {
        try {
            ServerConnection plain = connectToAny(resolver.resolve(target.host()));
            return target.isSecure() ? plain.secure(tls.get(), target, CONNECT_LIMIT) : plain;
        } catch (IOException e) {
            throw Thread.currentThread().isInterrupted() ? e : new ServerUnreachableException(target.authority(), e);
        }
    }

    /** Tries the addresses in turn, each for its share of the time. */
    private ServerConnection connectToAny(InetAddress[] addresses) throws IOException {
        IOException failure = new UnknownHostException(target.host());
        for (InetAddress address : addresses) {
            try {
                return ServerConnection.open(
                        new InetSocketAddress(address, target.port()), CONNECT_LIMIT.dividedBy(addresses.length));
            } catch (ClosedByInterruptException e) {
                throw e;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }
}
