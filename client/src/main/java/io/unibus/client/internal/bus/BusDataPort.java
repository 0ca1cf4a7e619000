package io.unibus.client.internal.bus;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.ErrorListener;
import io.nats.client.Options;
import io.nats.client.api.ServerInfo;
import io.nats.client.impl.SocketDataPort;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MessageHeaderFilter;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a {@link BusAttempt}, by either transport: jnats makes only that of TCP, and takes it for the bus's own
 * port. Sends nothing of NATS to an unexpected server, and removes malformed message headers, see {@link MessageHeaderFilter}.
 * Public because jnats creates it by its class name.
 */
public final class BusDataPort extends SocketDataPort {
    private static final int MOST_GREETING_BYTES = 32_768;

    private final MessageHeaderFilter filter = new MessageHeaderFilter();
    private @Nullable BusAttempt attempt;
    private boolean isGreeted;
    private boolean hasWritten;

    /** Carries the attempt, as the error listener among the options: jnats hands a port nothing else. */
    interface Carrier extends ErrorListener {
        BusAttempt attempt();
    }

    @Override
    public void afterConstruct(Options options) {
        attempt = ((Carrier) options.getErrorListener()).attempt();
        attempt.dials(this::hangUp);
    }

    private BusAttempt attempt() {
        return Objects.requireNonNull(attempt);
    }

    private void hangUp() {
        @Nullable Socket current = socket; // jnats forgets one that fails to connect
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException e) {
            ClientLog.debug("cannot close the connection to {0}: {1}", attempt().address(), e.getMessage());
        }
    }

    @Override
    public void upgradeToSecure() throws IOException {
        String name = attempt().address().getHost().replaceAll("[\\[\\]]", "");
        socket = HostCheckedTls.begin(trust(), socket, name);
        in = socket.getInputStream();
        out = socket.getOutputStream();
        isSecure = true;
    }

    private SSLContext trust() throws IOException {
        Optional<SSLContext> given = attempt().tls();
        try {
            return given.isPresent() ? given.get() : SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this Java has no TLS: " + e.getMessage(), e);
        }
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
            if (count < 0 || filter.skipPayload(count)) {
                return count;
            }
            filter.feed(target, offset, count);
        }
        return filter.drain(target, offset, length);
    }

    private void upgradeToWebSocket() throws IOException {
        if (attempt().address().getScheme().equals("wss")) {
            upgradeToSecure();
        } else if (attempt().tls().isPresent()) {
            throw lacksTls();
        }
        WebSocketHandshake.perform(attempt().address(), in, out);
        WebSocketOutput frames = new WebSocketOutput(out);
        in = new WebSocketInput(in, frames);
        out = frames;
    }

    private static IOException lacksTls() {
        return new IOException("it has no TLS, which a client with an authority requires");
    }

    /** Reads the line with which a server begins, and after which it waits, and leaves it in the filter. */
    private void readGreeting() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        byte[] part = new byte[1_024];
        int count;
        do {
            count = in.read(part);
            if (count < 0) {
                throw new EOFException("it closed the connection without a greeting");
            }
            line.write(part, 0, count);
        } while (part[count - 1] != '\n' && line.size() < MOST_GREETING_BYTES);
        ServerInfo server = parse(line.toString(UTF_8));
        attempt().greetedBy(server.getServerId(), server.getServerName());
        if (attempt().tls().isPresent() && !isSecure && !server.isTLSRequired() && !server.isTLSAvailable()) {
            throw lacksTls();
        }
        filter.feed(line.toByteArray(), 0, line.size());
        isGreeted = true;
    }

    private static ServerInfo parse(String line) throws IOException {
        if (!line.startsWith("INFO {")) {
            throw new IOException("what answers there is no nats-server");
        }
        try {
            return new ServerInfo(line.strip());
        } catch (IllegalArgumentException e) {
            throw new IOException("its greeting is malformed", e);
        }
    }

    @Override
    public void write(byte[] bytes, int length) throws IOException {
        if (!hasWritten) {
            hasWritten = true;
            attempt().sendsLogin();
        }
        super.write(bytes, length);
    }
}
