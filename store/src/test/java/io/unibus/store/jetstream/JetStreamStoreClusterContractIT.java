package io.unibus.store.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.unibus.store.Store;
import io.unibus.store.StoreContract;
import io.unibus.store.kv.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract on three servers. Each bucket has a replica on all of them, and each store is connected to another
 * one.
 */
final class JetStreamStoreClusterContractIT extends StoreContract {
    @TempDir
    private static Path directory;

    private static Servers servers;
    private static int opened;
    private boolean emptied;

    @BeforeAll
    static void start() {
        servers = Servers.cluster(directory, 3);
        servers.createBuckets(3);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Override
    protected Store open() throws IOException, JetStreamApiException {
        int server = opened++ % servers.count();
        Connection connection = servers.connect(server);
        if (!emptied) {
            emptied = true;
            servers.emptyBuckets();
        }
        return JetStreamStore.open(
                () -> connection, JetStreamStoreOptions.of("n" + server, Servers.OP_TIMEOUT, Duration.ofSeconds(2)));
    }
}
