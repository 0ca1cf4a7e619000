package io.unibus.gateway.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The one server that an exposed port reaches. Its name is resolved for each connection. */
public record TcpTarget(String host, int port) {
    private static final Pattern FORM = Pattern.compile("(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\w.-]+):(\\d{1,5})");
    private static final int MAX_PORT = 65_535;
    private static final int CONNECT_MILLIS = 5_000;

    /**
     * Parses {@code HOST:PORT}.
     *
     * @throws IllegalArgumentException when the text has another form
     */
    public static TcpTarget parse(String text) {
        Matcher parts = FORM.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("the target is not HOST:PORT, such as 127.0.0.1:5432 or [::1]:5432");
        }
        return new TcpTarget(parts.group(1), port);
    }

    SocketChannel connect() throws IOException {
        return connect(List.of(InetAddress.getAllByName(host)));
    }

    /** Returns a connection to the first of the addresses that accepts one. */
    SocketChannel connect(List<InetAddress> addresses) throws IOException {
        IOException failure = new UnknownHostException(host);
        for (InetAddress address : addresses) {
            SocketChannel socket = SocketChannel.open();
            try {
                socket.socket().connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
                return socket;
            } catch (IOException | UnsupportedAddressTypeException e) {
                socket.close();
                failure = e instanceof IOException refusal ? refusal : failure;
            }
        }
        throw failure;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
