package io.unibus.store.transfer;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.unibus.store.snapshot.ProgressListener;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/**
 * A process that runs a migration and can be killed by a test. Arguments: database, URL, user, password, offline or
 * online.
 */
final class MigratorProcess {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private MigratorProcess() {}

    public static void main(String[] args) throws Exception {
        Options options = Options.builder()
                .server(args[1])
                .userInfo(args[2], args[3])
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build();
        Connection connection = Nats.connect(options);
        try (KvSnapshotTarget target = KvSnapshotTarget.open(() -> connection, TIMEOUT)) {
            System.out.println("begun");
            StoreMigration migration =
                    new StoreMigration(Path.of(args[0]), target, Clock.systemUTC(), TIMEOUT, ProgressListener.NONE);
            StoreMigration.Report report = args[4].equals("online") ? migration.runOnline() : migration.run(true);
            System.out.println("equal " + report.isEqual());
        } finally {
            connection.close();
        }
    }
}
