package io.unibus.client.internal.bus;

import io.nats.client.ErrorListener;
import io.nats.client.Options;
import io.nats.client.api.ServerInfo;
import io.nats.client.impl.SocketDataPort;
import io.unibus.client.internal.http.HostCheckedTls;
import io.unibus.client.internal.http.HttpProxy;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MessageHeaderFilter;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a {@link BusAttempt}, by either transport: jnats makes only that of TCP, and takes it for the bus's own
 * port. Sends nothing of NATS to an unexpected server, and removes malformed message headers, see {@link MessageHeaderFilter}.
 * Public because jnats creates it by its class name.
 */
public final class BusDataPort extends SocketDataPort {
    private final MessageHeaderFilter filter = new MessageHeaderFilter();
    private final AtomicLong bytesWritten = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();

    /** The socket below TLS. Closing that of TLS would wait for a blocked write. */
    private volatile @Nullable Socket plain;

    private volatile String serverId = "";
    private @Nullable BusAttempt attempt;
    private boolean isGreeted;
    private boolean hasWritten;

    /** Carries the attempt, as the error listener among the options: jnats hands a port nothing else. */
    interface Carrier extends ErrorListener {
        BusAttempt attempt();

        /** Receives the port of each address that jnats tries. */
        void created(BusDataPort port);
    }

    @Override
    public void afterConstruct(Options options) {
        Carrier carrier = (Carrier) options.getErrorListener();
        carrier.created(this);
        attempt = carrier.attempt();
        attempt.dials(this::hangUp);
    }

    private BusAttempt attempt() {
        return Objects.requireNonNull(attempt);
    }

    long bytesWritten() {
        return bytesWritten.get();
    }

    long reads() {
        return reads.get();
    }

    /** Returns whether this is a connection to the bus's own port, and its server greets another one in time. */
    boolean isServerAlive(Duration limit) {
        try {
            return attempt().transport() == BusTransport.NATS
                    && serverId.equals(ServerGreeting.fetch(socket.getRemoteSocketAddress(), limit)
                            .getServerId());
        } catch (IOException e) {
            return false;
        }
    }

    void hangUp() {
        @Nullable Socket current = plain == null ? socket : plain; // jnats forgets one that fails to connect
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException e) {
            ClientLog.debug("cannot close the connection to {0}: {1}", attempt().address(), e.getMessage());
        }
    }

    /** Wakes the reader of a connection that is being closed. With TLS, jnats would not, and then wait a second for it. */
    @Override
    public void shutdownInput() throws IOException {
        @Nullable Socket below = plain;
        if (below == null) {
            super.shutdownInput();
        } else {
            below.shutdownInput();
        }
    }

    @Override
    public void upgradeToSecure() throws IOException {
        plain = socket;
        socket = HostCheckedTls.begin(
                HostCheckedTls.orOfPlatform(attempt().tls()),
                socket,
                attempt().address().getHost());
        in = socket.getInputStream();
        out = socket.getOutputStream();
        isSecure = true;
    }

    /** Reads like a socket. The first call, whose time jnats limits, does all that comes before the server's greeting. */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (!isGreeted) {
            if (attempt().transport() == BusTransport.WEBSOCKET) {
                upgradeToWebSocket();
            }
            readGreeting();
        }
        while (!filter.hasOutput()) {
            int count = super.read(target, offset, length);
            reads.incrementAndGet();
            if (count < 0 || filter.skipPayload(count)) {
                return count;
            }
            filter.feed(target, offset, count);
        }
        return filter.drain(target, offset, length);
    }

    private void upgradeToWebSocket() throws IOException {
        Optional<HttpProxy> proxy = attempt().proxy();
        if (proxy.isPresent()) {
            proxy.get()
                    .openTunnel(attempt().address().getHost() + ":" + attempt().port(), in, out);
        }
        if (attempt().address().getScheme().equals("wss")) {
            upgradeToSecure();
        } else if (attempt().tls().isPresent()) {
            throw lacksTls();
        }
        WebSocketHandshake.perform(attempt().address(), in, out);
        WebSocketOutput frames = new WebSocketOutput(out);
        in = new WebSocketInput(in, frames, reads::incrementAndGet);
        out = frames;
    }

    private static IOException lacksTls() {
        return new IOException("it has no TLS, which a client with an authority requires");
    }

    /** Reads the server's greeting, and leaves it in the filter. */
    private void readGreeting() throws IOException {
        byte[] line = ServerGreeting.read(in);
        ServerInfo server = ServerGreeting.parse(line);
        serverId = server.getServerId();
        attempt().greetedBy(server.getServerId(), server.getServerName());
        if (attempt().tls().isPresent() && !isSecure && !server.isTLSRequired() && !server.isTLSAvailable()) {
            throw lacksTls();
        }
        filter.feed(line, 0, line.length);
        isGreeted = true;
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        if (!hasWritten) {
            hasWritten = true;
            attempt().sendsLogin();
        }
        bytesWritten.addAndGet(length);
        super.write(bytes, length);
    }
}
