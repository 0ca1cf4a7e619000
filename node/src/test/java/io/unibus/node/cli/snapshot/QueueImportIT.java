package io.unibus.node.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.SnapshotStores;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.snapshot.SnapshotSource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands write nothing into a cluster with a node whose release is too old. */
final class QueueImportIT {
    @TempDir
    private Path directory;

    @Test
    void importAndMigrationNameTheNodeThatIsBehind() {
        try (TestNode source = TestNode.start(directory.resolve("source"), Map.of())) {
            assertThat(run("identity new DIR/seed").exitCode()).isZero();
            String peer = " --identity DIR/seed --state DIR/state --url " + source.http();
            assertThat(run("room create jobs --queue" + peer).out()).contains("KIND", "queue");
            assertThat(run("room list --json" + peer).out()).contains("\"queue\":true", "168h", "67108864");
            CommandRun export = run("snapshot export DIR/snapshot --data-dir DIR/source --no-histories");
            assertThat(export.exitCode()).as(export.err()).isZero();
        }
        try (TestNode target = TestNode.start(directory.resolve("target"), Map.of(NodeOption.STORE, "kv"));
                ControlAccount account =
                        ControlAccount.logIn(target.bus(), directory.resolve("target/cluster.key"), Optional.empty())) {
            Connection bus = account.connection();
            bus.createDispatcher(beat -> repeatAsOldNode(bus, beat)).subscribe("unibus.node.node-1");

            for (String command : List.of(
                    "snapshot import DIR/snapshot --data-dir DIR/target",
                    "migrate-to-kv --db DIR/source/unibus.db --cluster-key DIR/target/cluster.key --nats-url "
                            + target.bus())) {
                CommandRun refused = run(command);
                assertThat(refused.err()).contains("node old ", "stop all nodes");
                assertThat(refused.exitCode()).isEqualTo(78);
            }
            assertThat(SnapshotStores.readCluster(bus, DamagedReplicas.NONE, SnapshotSource::count))
                    .isZero();
        }
    }

    private static void repeatAsOldNode(Connection bus, Message heartbeat) {
        String old = new String(heartbeat.getData(), StandardCharsets.UTF_8)
                .replace("node-1", "old")
                .replaceAll("\"record_level\":\\d+", "\"record_level\":3");
        bus.publish("unibus.node.old", old.getBytes(StandardCharsets.UTF_8));
    }

    private CommandRun run(String words) {
        return CommandRun.of(words.replace("DIR/", directory + "/"));
    }
}
