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

/** Runs the contract on one server. */
final class JetStreamStoreContractIT extends StoreContract {
    @TempDir
    private static Path directory;

    private static Servers servers;
    private boolean emptied;
    private int opened;

    @BeforeAll
    static void start() {
        servers = Servers.single(directory);
        servers.createBuckets(1);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Override
    protected Store open() throws IOException, JetStreamApiException {
        Connection connection = servers.connect(0);
        if (!emptied) {
            emptied = true;
            servers.emptyBuckets();
        }
        return JetStreamStore.open(
                () -> connection, JetStreamStoreOptions.of("n" + opened++, Servers.OP_TIMEOUT, Duration.ofSeconds(2)));
    }
}
