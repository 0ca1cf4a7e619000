package io.unibus.node.bus.system;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the server by hand, since a real one takes subscriptions too quickly to show the moment before. */
final class ControlConnectionTest {
    @Test
    void isConnectedOnlyWhenARestartedServerHasTheSubscriptions(@TempDir Path directory) throws Exception {
        BusKeys user = BusKeys.user(ClusterKey.loadOrCreate(directory.resolve("key"), new SecureRandom()), "CONTROL");
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ControlConnection control = new ControlConnection(
                        () -> "nats://127.0.0.1:" + listener.getLocalPort(),
                        Optional.empty(),
                        user,
                        connection -> connection.subscribe("logins"),
                        () -> {})) {
            listener.setSoTimeout(HangLimit.MILLIS);
            FutureTask<Boolean> opened = new FutureTask<>(() -> {
                control.open(HangLimit.DURATION);
                return control.isConnected();
            });
            new Thread(opened).start();
            try (Session first = new Session(listener.accept(), "FIRST")) {
                first.answerUntilSubscription();
                first.answerPing();
                assertThat(opened).succeedsWithin(HangLimit.DURATION).isEqualTo(true);
            }

            try (Session second = new Session(listener.accept(), "SECOND")) {
                second.answerUntilSubscription();
                assertThat(control.isConnected()).isFalse();

                second.answerPing();
                Polling.everyMillis(5).await("the confirmation", control::isConnected);
            }
        }
    }

    /** The server's end of one connection. */
    private static final class Session implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader lines;

        Session(Socket socket, String serverId) throws IOException {
            this.socket = socket;
            this.lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            socket.setSoTimeout(HangLimit.MILLIS);
            send("INFO {\"server_id\":\"" + serverId + "\",\"client_id\":5,\"max_payload\":1024,\"nonce\":\"n\"}");
        }

        void answerUntilSubscription() throws IOException {
            for (String line = lines.readLine(); !line.startsWith("SUB logins "); line = lines.readLine()) {
                if (line.equals("PING")) {
                    send("PONG");
                }
            }
        }

        void answerPing() throws IOException {
            assertThat(lines.readLine()).isEqualTo("PING");
            send("PONG");
        }

        private void send(String line) throws IOException {
            socket.getOutputStream().write((line + "\r\n").getBytes(US_ASCII));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
