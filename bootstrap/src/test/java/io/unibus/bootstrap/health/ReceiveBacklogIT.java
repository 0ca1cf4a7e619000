package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.NatsStatistics;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReceiveBacklogIT {
    private final NatsServer server;
    private final Connection connection;
    private final ReceiveBacklog backlog;
    private volatile Duration timePerMessage = Duration.ZERO;

    ReceiveBacklogIT(@TempDir Path directory) throws IOException, InterruptedException {
        server = NatsServer.builder(
                        NatsBinary.bundled().installInto(directory.resolve("bin")),
                        ServerConfig.builder("n1").build(),
                        directory)
                .build();
        server.start(HangLimit.DURATION);
        connection = Nats.connect(Options.builder()
                .server("nats://" + server.clientAddress())
                .statisticsCollector(new SlowReader())
                .build());
        backlog = new ReceiveBacklog(() -> connection);
    }

    /** Slows down the thread that reads the socket, which counts each message. */
    private final class SlowReader extends NatsStatistics {
        @Override
        public void incrementIn(long bytes) {
            super.incrementIn(bytes);
            LockSupport.parkNanos(timePerMessage.toNanos());
        }
    }

    @AfterEach
    void end() throws InterruptedException {
        timePerMessage = Duration.ZERO;
        connection.close();
        server.stop();
    }

    @Test
    void readerThatIsBehindHasABacklog() {
        assertThat(backlog.exists()).isFalse();

        timePerMessage = Duration.ofMillis(5);
        connection.subscribe("entries");
        for (int i = 0; i < 5_000; i++) {
            connection.publish("entries", new byte[0]);
        }

        assertThat(backlog.exists()).isTrue();
    }

    @Test
    void serverThatSendsNothingHasNoBacklog() throws InterruptedException {
        server.stop();
        assertThat(backlog.exists()).isFalse();

        connection.close();
        assertThat(backlog.exists()).isFalse();
    }
}
