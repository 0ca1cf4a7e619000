package io.unibus.node.disk;

import io.unibus.embeddednats.internal.BlockScan;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReadListener;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.embeddednats.internal.StopRecord;
import io.unibus.embeddednats.internal.StreamIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the folders of a store that no server uses. Changes nothing. */
final class StoppedCheck {
    private final StopRecord record;

    private StoppedCheck(StopRecord record) {
        this.record = record;
    }

    static StoppedCheck of(Path store) throws IOException {
        return new StoppedCheck(StopRecord.read(store));
    }

    /**
     * Finds what cannot wait until the server runs. It reads the blocks only of buckets, from which views are filled, and where the
     * server would read them too, and drop all that follows a bad record.
     */
    List<FileFault> beforeStart(ReplicaFolder folder) throws IOException, InterruptedException {
        try {
            boolean canWait = !folder.isRaft()
                    && !StreamKinds.isBucket(folder.stream())
                    && record.shortenedBlocks(folder).isEmpty()
                    && folder.isIndexCurrent()
                    && folder.hasSoundLastBlock()
                    && !folder.hasRunawayFirstRecord()
                    && folder.checkHeads().isEmpty();
            return canWait ? List.of() : read(folder, ReadListener.NONE);
        } catch (IOException e) {
            return List.of(FileFault.ofReadError(e));
        }
    }

    List<FileFault> whole(ReplicaFolder folder, ReadListener listener) throws IOException, InterruptedException {
        try {
            return read(folder, listener);
        } catch (IOException e) {
            return List.of(FileFault.ofReadError(e));
        }
    }

    /**
     * Returns the streams of rooms whose folders a node of a cluster has lost since its server ended. A replica that has moved, or
     * was deleted or replaced, went while the server ran. A store without the meta group is no cluster's, or is new as a whole.
     */
    List<String> vanishedReplicas(List<ReplicaFolder> folders) {
        if (folders.stream().noneMatch(folder -> folder.stream().equals(ReplicaFolder.META))) {
            return List.of();
        }
        return record.changedStreams().stream()
                .filter(StreamKinds::isOfRooms)
                .filter(stream -> folders.stream()
                        .noneMatch(folder -> !folder.isRaft() && folder.stream().equals(stream)))
                .toList();
    }

    private List<FileFault> read(ReplicaFolder folder, ReadListener listener) throws IOException, InterruptedException {
        Map<Long, String> shortened = record.shortenedBlocks(folder);
        BlockScan scan = folder.scan(shortened, listener);
        Optional<StreamIndex> index = folder.index();
        long first = index.map(StreamIndex::first).orElse(1L);
        long last = Math.max(index.map(StreamIndex::last).orElse(0L), scan.highest());
        List<FileFault> faults = new ArrayList<>(record.otherFaults(folder));
        // An index that is not current may end before a bad last record.
        long end = folder.isIndexCurrent() ? last : Math.max(last, scan.highest() + 1);
        faults.addAll(StreamKinds.faultsOf(folder, scan, first, end));
        if (scan.highest() < last
                && faults.stream().noneMatch(fault -> fault.last() >= last)
                && folder.isWrittenThrough()) {
            faults.add(new FileFault("its last records are gone", Math.max(first, scan.highest() + 1), last));
        }
        return StreamKinds.ofStream(folder, faults);
    }
}
