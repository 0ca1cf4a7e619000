package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.Receipt;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UnreachableException;
import io.unibus.client.UntrustedNodeException;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Puts a server of another authority at the addresses of a client's only node, as a captive portal does. */
final class UntrustedServerIT {
    /** No other test uses this address, so its ports stay free between two nodes. */
    private static final String HOST = "127.0.71.1";

    private static final RoomPolicy STORED =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 16 << 20));

    private final Path directory;
    private TestNode node;

    UntrustedServerIT(@TempDir Path directory) {
        this.directory = directory;
        this.node = start(directory.resolve("own"), HOST + ":0", HOST + ":0");
    }

    @Test
    void runningClientWaitsForItsNodeAndLosesNothing() throws Exception {
        try (UnibusClient client = newUser("alice").connect()) {
            UnibusClientBuilder latecomer = newUser("bob").waitForNode(HangLimit.DURATION);
            BusRoom room = client.createRoom(Optional.empty(), STORED);
            assertThat(room.publish("before")).succeedsWithin(HangLimit.DURATION);

            replaceNodeBy("stranger");
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            room.subscribe(From.beginning(), message -> received.add(message.text()));
            CompletableFuture<Receipt> waiting = room.publish("meanwhile");
            assertThatExceptionOfType(UntrustedNodeException.class).isThrownBy(latecomer::connect);
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(client.controlPlane()::nodes)
                    .withMessageContaining("is not trusted");

            replaceNodeBy("own");
            assertThat(waiting).succeedsWithin(HangLimit.DURATION);
            assertThat(received.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo("before");
            assertThat(received.poll(HangLimit.SECONDS, TimeUnit.SECONDS)).isEqualTo("meanwhile");
        } finally {
            node.close();
        }
    }

    private UnibusClientBuilder newUser(String handle) throws IOException {
        Identity identity = Identity.generate(new SecureRandom());
        node.addUser(identity, handle, UserRole.ADMIN);
        String authority =
                CommandRun.of("ca --data-dir " + directory.resolve("own")).out();
        return UnibusClient.builder(node.http())
                .identity(identity)
                .stateless()
                .trust(Files.writeString(directory.resolve("ca.pem"), authority));
    }

    private void replaceNodeBy(String name) {
        node.close();
        node = start(
                directory.resolve(name),
                node.http().getAuthority(),
                URI.create(node.bus()).getAuthority());
    }

    private static TestNode start(Path data, String http, String nats) {
        return TestNode.start(
                data,
                Map.of(
                        NodeOption.HTTP,
                        http,
                        NodeOption.NATS,
                        nats,
                        NodeOption.TLS,
                        "auto",
                        NodeOption.BUS_AUTH,
                        "enforce"));
    }
}
