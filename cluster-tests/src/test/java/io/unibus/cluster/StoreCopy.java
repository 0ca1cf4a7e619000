package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.sqlite.SqliteStore;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a cluster's replicated store at one moment: a snapshot that was imported into a file. From that file
 * the sealed keys of all epochs are read in seconds, and over HTTP in an hour. Closed by whoever made it.
 */
final class StoreCopy implements AutoCloseable {
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(10);

    private final SqliteStore store;

    private StoreCopy(SqliteStore store) {
        this.store = store;
    }

    /** @param directory an empty one */
    static StoreCopy of(Cluster cluster, Unibus unibus, Path directory) {
        Path snapshot = directory.resolve("cluster.unibus");
        Path database = directory.resolve("copy.db");
        ClusterNode node = cluster.node(1);
        List<String> export =
                new ArrayList<>(List.of("snapshot", "export", snapshot.toString(), "--cluster-key=" + cluster.key()));
        export.addAll(
                cluster.isSecured()
                        ? List.of("--nats-url=tls://" + node.nats(), "--ca=" + cluster.authority())
                        : List.of("--nats-url=nats://" + node.nats()));
        run(unibus, export);
        run(unibus, List.of("snapshot", "import", snapshot.toString(), "--db", database.toString()));
        return new StoreCopy(SqliteStore.open(database, HangLimit.DURATION));
    }

    private static void run(Unibus unibus, List<String> command) {
        Unibus.Result result = unibus.run(unibus.builder(command), COMMAND_LIMIT);
        assertThat(result.exitCode()).as(command + ": " + result.errors()).isZero();
    }

    StoreView view() {
        return new StoreView(store);
    }

    @Override
    public void close() {
        store.close();
    }
}
