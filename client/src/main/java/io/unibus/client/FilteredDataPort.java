package io.unibus.client;

import io.nats.client.Options;
import io.nats.client.impl.SocketDataPort;
import io.unibus.client.internal.http.HostCheckedTls;
import io.unibus.protocol.MessageHeaderFilter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A jnats connection that removes malformed message headers, see {@link MessageHeaderFilter}, and checks the host name in
 * the server's certificate, which jnats does not. Public because jnats creates it by its class name.
 */
@SuppressWarnings("exports") // only jnats uses it
public final class FilteredDataPort extends SocketDataPort {
    private final MessageHeaderFilter filter = new MessageHeaderFilter();
    private @Nullable Options options;

    @Override
    public void afterConstruct(Options configured) {
        options = configured;
    }

    /** Begins TLS, and requires a certificate for the host of the server's URL, by the rules of HTTPS (RFC 2818). */
    @Override
    public void upgradeToSecure() throws IOException {
        Options configured = Objects.requireNonNull(options);
        socket = HostCheckedTls.begin( // jnats closes the socket when its time to connect is over
                Objects.requireNonNull(configured.getSslContext()), socket, hostOfUrl(configured.getServers()));
        in = socket.getInputStream();
        out = socket.getOutputStream();
        isSecure = true;
    }

    /**
     * Returns the host of the URL that led to this connection, of which jnats passes on only the address. It has just
     * resolved the URLs in the same order, so the answers are cached.
     */
    private String hostOfUrl(List<URI> servers) {
        return servers.stream()
                .filter(url -> url.getPort() == port || (url.getPort() < 0 && port == Options.DEFAULT_PORT))
                .map(URI::getHost)
                .filter(this::isConnectedTo)
                .findFirst()
                .orElse(host);
    }

    private boolean isConnectedTo(String name) {
        try {
            return List.of(InetAddress.getAllByName(name)).contains(socket.getInetAddress());
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /**
     * Reads no more bytes from the socket than were requested, since TLS may begin right after the server's greeting.
     */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        while (!filter.hasOutput()) {
            int count = super.read(target, offset, length);
            if (count < 0 || filter.skipPayload(count)) {
                return count;
            }
            filter.feed(target, offset, count);
        }
        return filter.drain(target, offset, length);
    }
}
