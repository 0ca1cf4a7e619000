package io.unibus.node.cli.snapshot;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.node.bus.ControlAccount;
import io.unibus.node.bus.PeerPause;
import io.unibus.node.history.HistoryExport;
import io.unibus.node.history.HistoryImport;
import io.unibus.node.host.DataDirectory;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.node.snapshot.HistorySnapshot;
import io.unibus.node.snapshot.QueueSupport;
import io.unibus.node.snapshot.SnapshotStores;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.transfer.MessageMigration;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Moves the histories of a single node into a cluster, and keeps the node's peers off its bus at the end. It opens
 * accounts only when a room has a history. Not thread-safe; closing it lets the peers back in unless the migration is complete.
 */
final class BusMigration implements MessageMigration, AutoCloseable {
    private final Path database;
    private final Optional<ControlAccount> node;
    private final Optional<PeerPause> pause;
    private final ControlAccount cluster;
    private final boolean leavesHistories;
    private final ProgressListener progress;
    private Optional<HistoryAccount> source = Optional.empty();
    private Optional<HistoryAccount> target = Optional.empty();
    private Optional<HistoryImport> copying = Optional.empty();
    private MessageReport report = MessageReport.NONE;
    private boolean supportsQueues;

    private BusMigration(
            Path database,
            Optional<ControlAccount> node,
            ControlAccount cluster,
            boolean leavesHistories,
            ProgressListener progress) {
        this.database = database;
        this.node = node;
        this.pause = node.map(PeerPause::new).filter(PeerPause::isSupported);
        this.cluster = cluster;
        this.leavesHistories = leavesHistories;
        this.progress = progress;
    }

    /** Logs in to the node that uses a database, if one runs. */
    static BusMigration open(Path database, ControlAccount cluster, HistoryOption option, ProgressListener progress) {
        Optional<ControlAccount> node = StoreChoice.dataDirOf(database)
                .flatMap(DataDirectory::findRunning)
                .map(StoreChoice::logIn);
        try {
            return new BusMigration(database, node, cluster, option.isLeftOut(), progress);
        } catch (RuntimeException e) {
            node.ifPresent(ControlAccount::close);
            throw e;
        }
    }

    MessageReport report() {
        return report;
    }

    /** Returns whether a node runs that cannot close the connections of its peers. */
    boolean leavesPeersConnected() {
        return node.isPresent() && pause.isEmpty();
    }

    @Override
    public void check(SnapshotSource rooms) {
        requireQueueSupport(rooms);
        requireNoMessageIsLost(rooms);
        transfer(rooms, "would be copied", HistoryImport::check);
    }

    @Override
    public void copy(SnapshotSource rooms) {
        requireQueueSupport(rooms);
        requireNoMessageIsLost(rooms);
        if (!leavesHistories) {
            transfer(rooms, "copied and compared", HistoryImport::copy);
        }
    }

    /** Checks the nodes only once, so that the check does not lengthen the pause of the peers. */
    private void requireQueueSupport(SnapshotSource rooms) {
        if (!supportsQueues && rooms.hasQueues()) {
            QueueSupport.require(cluster.connection());
            supportsQueues = true;
        }
    }

    private void requireNoMessageIsLost(SnapshotSource rooms) {
        if (!leavesHistories
                && leavesPeersConnected()
                && !SnapshotHistory.policiesIn(rooms).isEmpty()) {
            throw new FatalException(
                    ExitCode.CONFIGURATION,
                    "the running node is older than 0.2.0 and cannot close the connections of its peers, whose last"
                            + " messages would be lost. To do: stop or upgrade it first, or give --no-histories");
        }
    }

    @Override
    public void stopPeers() {
        pause.ifPresent(PeerPause::hold);
    }

    @Override
    public void confirm(SnapshotSource rooms) {
        stopPeers();
        transfer(rooms, "copied and compared", HistoryImport::copy);
    }

    private void transfer(
            SnapshotSource records, String verb, BiFunction<HistoryImport, HistorySource, HistoryImport.Counts> step) {
        Map<RoomId, RoomPolicy> rooms = SnapshotHistory.policiesIn(records);
        if (rooms.isEmpty()) {
            report = MessageReport.NONE;
        } else if (leavesHistories) {
            try (HistorySnapshot left =
                    HistorySnapshot.take(Optional.empty(), () -> node.map(HistoryAccount::beside))) {
                report = MessageReport.left(rooms.size(), left.count(rooms));
            }
        } else {
            source = source.or(this::openSource);
            Optional<Path> scratch = StoreChoice.dataDirOf(database);
            Optional<HistoryExport> export = source.map(account -> HistoryExport.begin(account, scratch));
            try {
                HistorySource histories =
                        export.map(begun -> begun.allOf(rooms)).orElse(HistorySource.NONE);
                report = MessageReport.of(
                        verb, rooms.size(), histories.histories().size(), step.apply(copying(), histories));
            } finally {
                export.ifPresent(HistoryExport::close);
            }
        }
    }

    private Optional<HistoryAccount> openSource() {
        return node.map(HistoryAccount::beside)
                .or(() -> StoreChoice.dataDirOf(database).flatMap(HistoryAccount::ofCopy));
    }

    private HistoryImport copying() {
        if (copying.isEmpty()) {
            target = Optional.of(HistoryAccount.beside(cluster));
            copying = Optional.of(new HistoryImport(
                    SnapshotStores.historyTarget(cluster.connection(), target.get(), true), progress));
        }
        return copying.get();
    }

    @Override
    public void close() {
        node.ifPresent(ControlAccount::close);
        target.ifPresent(HistoryAccount::close);
        source.ifPresent(HistoryAccount::close);
    }
}
