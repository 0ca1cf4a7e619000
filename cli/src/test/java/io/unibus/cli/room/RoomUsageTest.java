package io.unibus.cli.room;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RoomUsageTest {
    @Test
    void roomsAreShownWithoutUsageWhileTheNodeIsTooBusyToTellIt() throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            byte[] problem =
                    "{\"status\":503,\"code\":\"busy\",\"title\":\"Busy\",\"detail\":\"Try again.\"}".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
            exchange.sendResponseHeaders(503, problem.length);
            exchange.getResponseBody().write(problem);
            exchange.close();
        });
        node.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + node.getAddress().getPort());
            ControlPlaneClient client = ControlPlaneClient.of(url, Identity.generate(new SecureRandom()));
            RoomPolicy kept = RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

            RoomUsage usage = RoomUsage.ofList(client, "/rooms", Stream.of(kept));

            assertThat(usage.cells(new RoomId("g22kkvg107pjsy4qwzmzyfwevs3"), kept))
                    .containsExactly("?/64M", "?", "?");
        } finally {
            node.stop(0);
        }
    }
}
