package io.unibus.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.UnibusClient;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node in the launcher's heap outlives clients that request several times as much, and read nothing. */
final class SlowHistoryReadersIT {
    private static final int MESSAGES = 8;
    private static final int MESSAGE_BYTES = 512 << 10;
    private static final int PAGES = 120;
    private static final int AT_ONCE = 16;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void unreadPagesDoNotFillTheHeap() throws Exception {
        Path seed = scenario.root().resolve("alice.seed");
        Identity alice = Identity.create(seed);
        NodeProcess node = scenario.aNode().start();
        URI url = node.awaitReady().http();
        scenario.addAdmin(alice.endpoint());
        try (UnibusClient client = UnibusClient.connect(url, seed)) {
            BusRoom room = client.createRoom(
                    Optional.empty(),
                    new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 8L << 20)));
            for (int i = 0; i < MESSAGES; i++) {
                room.publish("x".repeat(MESSAGE_BYTES)).get(HangLimit.SECONDS, TimeUnit.SECONDS);
            }
            String request = "GET /rooms/" + room.id() + "/history HTTP/1.1\r\nHost: " + url.getAuthority()
                    + "\r\nAccept: application/x-ndjson\r\nUnibus-Endpoint: "
                    + alice.endpoint().nkey() + "\r\n\r\n";

            for (long begun = 0; begun < PAGES; ) {
                List<Socket> readers = new ArrayList<>();
                for (int i = 0; i < AT_ONCE; i++) {
                    readers.add(send(url, request));
                }
                long pages =
                        readers.stream().filter(SlowHistoryReadersIT::getsPage).count();
                assertThat(pages).as("pages after " + begun).isPositive();
                begun += pages;
            }

            try (MessageHistory history = room.history(From.beginning())) {
                assertThat(history).hasSize(MESSAGES);
            }
        }
        assertThat(node.isAlive()).isTrue();
    }

    private Socket send(URI url, String request) throws IOException {
        Socket socket = new Socket();
        scenario.closeAfterwards(socket);
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout(HangLimit.MILLIS);
        socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Reads only the status. The node may be busy, or have closed the connection to make room for another page. */
    private static boolean getsPage(Socket reader) {
        try {
            return new String(reader.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).equals("HTTP/1.1 200");
        } catch (IOException e) {
            return false;
        }
    }
}
