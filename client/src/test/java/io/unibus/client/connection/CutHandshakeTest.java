package io.unibus.client.connection;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.StatusClient;
import io.unibus.client.UnreachableException;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that ends a connection during the TLS handshake is down, which says nothing about its certificate. */
final class CutHandshakeTest {
    @ParameterizedTest(name = "with a reset: {0}")
    @ValueSource(booleans = {false, true})
    void nodeIsUnreachableAndNotUntrusted(boolean resets) throws Exception {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getAllByName("127.0.0.1")[0]);
        Thread cutter = new Thread(() -> cutAll(server, resets), "handshake-cutter");
        try (server) {
            cutter.start();
            StatusClient client =
                    new StatusClient(URI.create("https://127.0.0.1:" + server.getLocalPort()), Optional.empty());
            assertThatThrownBy(client::status).isInstanceOf(UnreachableException.class);
        }
        cutter.join(HangLimit.MILLIS);
    }

    private static void cutAll(ServerSocket server, boolean resets) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                socket.setSoTimeout(HangLimit.MILLIS);
                socket.setSoLinger(resets, 0);
                socket.getInputStream().read(new byte[4_096]);
            } catch (IOException e) {
                // The test or its client has ended.
            }
        }
    }
}
