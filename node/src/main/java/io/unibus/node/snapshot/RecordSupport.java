package io.unibus.node.snapshot;

import io.nats.client.Connection;
import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.bootstrap.health.HeartbeatExchange;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.store.snapshot.SnapshotSource;
import java.util.List;
import java.util.Optional;

/** Keeps commands from writing queues or files into a cluster whose nodes cannot read them. */
public final class RecordSupport {
    private RecordSupport() {}

    /**
     * Requires that all running nodes support a kind of record. The check takes three seconds.
     *
     * @param cluster a connection to the account of the buckets
     * @throws FatalException when a node does not
     */
    public static void require(Connection cluster, RecordKind kind) {
        try {
            List<String> behind = HeartbeatExchange.overhear(cluster).stream()
                    .filter(node -> node.recordLevel() < kind.level())
                    .map(Heartbeat::name)
                    .distinct()
                    .sorted()
                    .toList();
            if (!behind.isEmpty()) {
                throw new FatalException(
                        ExitCode.CONFIGURATION,
                        "the data has " + kind.name() + ", which these nodes do not support: "
                                + String.join(", ", behind)
                                + ". Nothing was written. To do: upgrade them, and run the same command again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.TRY_AGAIN, "interrupted while listening for the nodes of the cluster", e);
        }
    }

    /** Returns a kind of room in a snapshot that not every release reads. */
    public static Optional<RecordKind> neededBy(SnapshotSource rooms) {
        if (rooms.hasResizes()) {
            return Optional.of(RecordKind.RESIZES);
        }
        if (rooms.hasLimits()) {
            return Optional.of(RecordKind.LIMITS);
        }
        return rooms.hasQueues()
                ? Optional.of(RecordKind.QUEUES)
                : Optional.of(RecordKind.SHARED_HISTORIES).filter(kind -> rooms.hasSharedHistories());
    }
}
