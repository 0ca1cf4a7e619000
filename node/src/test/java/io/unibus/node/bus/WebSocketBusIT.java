package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.unibus.node.TestNode;
import io.unibus.node.bus.keys.ClusterAuthority;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketBusIT {
    @ParameterizedTest
    @ValueSource(strings = {"off", "auto"})
    void messagesPass(String tls, @TempDir Path dataDir) throws Exception {
        try (TestNode node = TestNode.start(dataDir, Map.of(NodeOption.TLS, tls))) {
            Options.Builder options = new Options.Builder()
                    .server(node.http().toString().replace("http", "ws") + "/bus")
                    .connectionTimeout(BusClient.LIMIT)
                    .errorListener(new ErrorListener() {})
                    .noReconnect();
            if (tls.equals("auto")) {
                options.sslContext(ClusterAuthority.of(ClusterKey.loadExisting(dataDir.resolve("cluster.key")))
                        .issue("client", List.of("127.0.0.1"), new SecureRandom())
                        .context());
            }
            Connection connection = Nats.connect(options.build());
            try {
                Subscription echo = connection.subscribe("echo");
                Random random = new Random(1);
                for (int size : List.of(0, 1, 125, 65_536, 900_000)) {
                    byte[] data = new byte[size];
                    random.nextBytes(data);
                    connection.publish("echo", data);
                    assertThat(echo.nextMessage(BusClient.LIMIT).getData()).isEqualTo(data);
                }
            } finally {
                connection.close();
            }
        }
    }
}
