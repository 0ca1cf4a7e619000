package io.unibus.streams.history.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.store.snapshot.HistoryFailure;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.shared.SharedRoom;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an export of a shared history that a deposed leader answers for a while. A node with an old copy plays that leader. */
final class StaleExportIT {
    private static final RoomPolicy POLICY =
            new RoomPolicy(true).withHistory(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));
    private static final Map<NodeOption, String> SHARING = Map.of(NodeOption.HISTORY_STREAMS, "0");

    @TempDir
    private Path directory;

    @Test
    void oldAnswersNeverShortenAHistorySilently() {
        Identity alice = Identity.generate(new SecureRandom());
        try (TestNode node = TestNode.start(directory.resolve("current"), SHARING)) {
            node.addUser(alice, "alice", UserRole.MEMBER);
            try (UnibusClient client = connect(node, alice)) {
                BusRoom room = client.createRoom(Optional.empty(), POLICY);
                room.publish("seen").join();
                succeed("snapshot export DIR/snapshot --data-dir DIR/current");
                succeed("snapshot import DIR/snapshot --data-dir DIR/old");
                room.publish("missed").join();
                try (TestNode oldNode = TestNode.start(directory.resolve("old"), SHARING);
                        HistoryAccount current = logIn(node, "current");
                        HistoryAccount old = logIn(oldNode, "old")) {
                    exportWithOldAnswers(room.id(), current, old);
                }
            }
        }
    }

    private void exportWithOldAnswers(RoomId room, HistoryAccount current, HistoryAccount old) {
        int shard = SharedHistories.shardFor(room);
        AtomicReference<HistoryAccount> answering = new AtomicReference<>(current);
        try (HistoryExport export = HistoryExport.begin(
                () -> Objects.requireNonNull(answering.get()).connection(),
                Optional.of(directory),
                TransferStreams.TIMEOUT,
                streams -> {
                    answering.set(current);
                    return true;
                })) {
            answering.set(old);
            HistorySource source = export.readableOf(Map.of(room, new PlacedPolicy(POLICY, OptionalInt.of(shard))));
            assertThat(source.histories()).extracting(SnapshotHistory::last).containsExactly(2L);
            assertThat(source.failures()).isEmpty();

            SharedCopies oldCopies = new SharedCopies(
                    old, new TransferStreams(old, TransferStreams.TIMEOUT), TransferStreams.TIMEOUT, true);
            oldCopies.add(new SharedRoom(room, shard), POLICY.history().orElseThrow());
            oldCopies.delete(room);
            answering.set(old);
            assertThat(source.open().messagesOf(source.histories().get(0)).next())
                    .isEmpty();
            assertThat(source.failures()).extracting(HistoryFailure::room).containsExactly(room);
        }
    }

    private static UnibusClient connect(TestNode node, Identity identity) {
        return UnibusClient.builder(node.http()).identity(identity).stateless().connect();
    }

    private HistoryAccount logIn(TestNode running, String name) {
        try (ControlAccount login =
                ControlAccount.logIn(running.bus(), directory.resolve(name + "/cluster.key"), Optional.empty())) {
            return HistoryAccount.beside(login);
        }
    }

    private void succeed(String command) {
        CommandRun run = CommandRun.of(command.replace("DIR/", directory + "/"));
        assertThat(run.exitCode()).as(run.err()).isZero();
    }
}
