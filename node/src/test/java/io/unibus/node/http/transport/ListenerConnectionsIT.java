package io.unibus.node.http.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.undertow.server.HttpServerExchange;
import io.unibus.embeddednats.HostPort;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;

class ListenerConnectionsIT {
    private static final String BARE_400 = "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    private static final int LIMIT = 2;

    @Test
    void upgradedConnectionsAreNeitherCountedNorFiltered() throws IOException {
        OptionMap limit = OptionMap.create(Options.CONNECTION_HIGH_WATER, LIMIT, Options.CONNECTION_LOW_WATER, LIMIT);
        List<Socket> sockets = new ArrayList<>();
        try (HttpListeners listeners = new HttpListeners(1, 1, new AddressQuota(LIMIT), OptionMap.EMPTY, limit)) {
            listeners.open(
                    new HostPort("127.0.0.1", 0),
                    Optional.empty(),
                    exchange -> exchange.upgradeChannel("test", ListenerConnectionsIT::sendBareAnswer));
            InetSocketAddress address =
                    (InetSocketAddress) listeners.infos().get(0).getAddress();

            for (int i = 0; i < 3 * LIMIT; i++) {
                Socket socket = new Socket(address.getAddress(), address.getPort());
                sockets.add(socket);
                socket.setSoTimeout(HangLimit.MILLIS);
                socket.getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: test\r\n\r\n".getBytes(US_ASCII));
                assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                        .startsWith("HTTP/1.1 101")
                        .endsWith(BARE_400);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Sends bytes that look like an answer of Undertow, and leaves the connection half open. */
    private static void sendBareAnswer(StreamConnection connection, HttpServerExchange request) {
        try {
            ListenerConnections.upgraded(request, connection);
            connection.getSinkChannel().write(US_ASCII.encode(BARE_400));
            connection.getSinkChannel().shutdownWrites();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
