package io.unibus.node.bus.system;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Options;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the server by hand, since a real one takes subscriptions too quickly to show the moment before. */
final class ControlConnectionTest {
    private final List<Connection> made = new CopyOnWriteArrayList<>();
    private final ServerSocket listener;
    private final ControlConnection control;

    ControlConnectionTest(@TempDir Path directory) throws IOException {
        BusKeys user = BusKeys.user(ClusterKey.loadOrCreate(directory.resolve("key"), new SecureRandom()), "CONTROL");
        listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(HangLimit.MILLIS);
        String url = "nats://127.0.0.1:" + listener.getLocalPort();
        control = new ControlConnection(() -> url, Optional.empty(), user, this::subscribe, () -> {});
    }

    @AfterEach
    void close() throws IOException {
        control.close();
        listener.close();
    }

    private void subscribe(Connection connection) {
        made.add(connection);
        connection.subscribe("logins");
    }

    private FutureTask<Boolean> beginOpen() {
        FutureTask<Boolean> opened = new FutureTask<>(() -> {
            control.open(HangLimit.DURATION);
            return control.isConnected();
        });
        new Thread(opened).start();
        return opened;
    }

    @Test
    void isConnectedOnlyWhenARestartedServerHasTheSubscriptions() throws Exception {
        FutureTask<Boolean> opened = beginOpen();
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

    @Test
    void severalOpensLeaveOneConnection() throws Exception {
        FutureTask<Boolean> slow = beginOpen();
        try (Session loser = new Session(listener.accept(), "SERVER")) {
            loser.answerUntilSubscription();
            FutureTask<Boolean> fast = beginOpen();
            try (Session winner = new Session(listener.accept(), "SERVER")) {
                winner.answerUntilSubscription();
                winner.answerPing();
                assertThat(fast).succeedsWithin(HangLimit.DURATION);
                loser.answerPing();
                assertThat(slow).succeedsWithin(HangLimit.DURATION);
                control.open(Duration.ZERO);

                assertThat(made)
                        .extracting(Connection::getStatus)
                        .containsExactly(Connection.Status.CLOSED, Connection.Status.CONNECTED);
            }
        }
    }

    @Test
    void loginThatEndsAfterTheCloseIsClosed() throws Exception {
        FutureTask<Boolean> opened = beginOpen();
        try (Session session = new Session(listener.accept(), "SERVER")) {
            session.answerUntilSubscription();
            control.close();
            session.answerPing();

            assertThat(opened).failsWithin(HangLimit.DURATION);
            assertThat(made.get(0).getStatus()).isEqualTo(Connection.Status.CLOSED);
        }
    }

    @Test
    void interruptedLoginIsClosed() throws Exception {
        FutureTask<Boolean> opened = beginOpen();
        try (Session session = new Session(listener.accept(), "SERVER")) {
            session.answerUntilSubscription();
            session.awaitPing();
            opened.cancel(true);

            Polling.everyMillis(5).await("the close", () -> made.get(0).getStatus() == Connection.Status.CLOSED);
        }
    }

    @Test
    void interruptedCloseEndsTheThreadsOfJnats() throws Exception {
        FutureTask<Boolean> opened = beginOpen();
        try (Session session = new Session(listener.accept(), "SERVER")) {
            session.answerUntilSubscription();
            session.answerPing();
            assertThat(opened).succeedsWithin(HangLimit.DURATION);
            Options options = made.get(0).getOptions();
            List<ExecutorService> executors =
                    List.of(options.getExecutor(), options.getConnectExecutor(), options.getScheduledExecutor());
            Thread closer = new Thread(control::close);
            made.get(0).addConnectionListener((connection, event) -> {
                if (event == ConnectionListener.Events.CLOSED) {
                    closer.interrupt();
                    LockSupport.parkNanos(HangLimit.DURATION.toNanos()); // until jnats gives up its wait for this
                }
            });

            closer.start();
            closer.join(HangLimit.MILLIS);

            assertThat(executors).allMatch(ExecutorService::isShutdown);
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

        void awaitPing() throws IOException {
            assertThat(lines.readLine()).isEqualTo("PING");
        }

        void answerPing() throws IOException {
            awaitPing();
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
