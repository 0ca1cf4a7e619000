package io.unibus.node.damage;

import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import io.unibus.node.storage.NodeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/** Checks the data directory of a node that does not run. Changes nothing. */
public final class StoppedNodeCheck {
    /** Takes the place of the node's name, which its directory does not tell. */
    private static final String NODE = "this node";

    private StoppedNodeCheck() {}

    /**
     * Reads all files. The caller keeps nodes out of the directory meanwhile.
     *
     * @throws io.unibus.cli.program.FatalException when a node would refuse the directory
     */
    public static DiskReport run(Path dataDir, CheckProgress progress) throws IOException, InterruptedException {
        StoreGuard guard = new StoreGuard(dataDir, InstantSource.system());
        List<ReplicaFolder> folders = ReplicaFolder.in(guard.store());
        boolean isReplicated = folders.stream().anyMatch(ReplicaFolder::isRaft);
        Path database = dataDir.resolve(DamageEntry.DATABASE);
        if (!isReplicated && Files.exists(database)) {
            List<String> faults = NodeStore.faultsOf(database);
            guard.damage()
                    .add(
                            DamageEntry.DATABASE,
                            faults.stream().map(FileFault::withoutRecords).toList());
            if (faults.isEmpty()) {
                NodeStore.requirePaired(dataDir);
            }
            guard.checkStoppedInventory(room -> !faults.isEmpty() || NodeStore.hasRoom(database, room));
        } else if (!isReplicated && folders.stream().map(ReplicaFolder::stream).noneMatch(StreamKinds::isBucket)) {
            NodeStore.requirePaired(dataDir);
        }
        DiskCheck.Counter counter = new DiskCheck.Counter(progress);
        for (ReplicaFolder folder : folders) {
            counter.total += folder.bytes();
        }
        List<DamageEntry> entries = guard.checkStopped(counter);
        return new DiskReport(
                NODE,
                entries.stream()
                        .map(entry -> DamagedReplica.of(
                                NODE,
                                entry,
                                !isReplicated,
                                AffectedRooms.byName(entry.stream()),
                                "the node is stopped"))
                        .toList(),
                List.of(),
                counter.done,
                false);
    }
}
