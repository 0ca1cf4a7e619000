package io.unibus.node.snapshot;

import io.unibus.cli.program.FatalException;
import io.unibus.protocol.RoomId;
import io.unibus.store.errors.StoreException;
import io.unibus.store.snapshot.FileSource;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.streams.file.FileExport;
import io.unibus.streams.file.FileScope;
import io.unibus.streams.history.transfer.HistoryExport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The histories and files of a node or cluster at one moment. Take it before the snapshot of the rooms, which then has the keys of
 * all its messages. A failure to take it counts only if a room turns out to have a history, or there may be
 * files: the bus of 0.0 has no
 * account for them. Closed by whoever took it.
 */
public final class HistorySnapshot implements AutoCloseable {
    private final Optional<Path> dataDir;
    private Optional<FileExport> files = Optional.empty();
    private Optional<HistoryAccount> account = Optional.empty();
    private Optional<HistoryExport> export = Optional.empty();
    private Optional<RuntimeException> failure = Optional.empty();

    private HistorySnapshot(Optional<Path> dataDir) {
        this.dataDir = dataDir;
    }

    /**
     * @param scratch the directory for temporary copies of the queues; empty if messages are only counted
     * @param dataDir the directory that has all streams; empty for a cluster
     * @param opening returns empty where there are no histories
     */
    public static HistorySnapshot take(
            Optional<Path> scratch, Optional<Path> dataDir, Supplier<Optional<HistoryAccount>> opening) {
        HistorySnapshot snapshot = new HistorySnapshot(dataDir);
        try {
            snapshot.account = opening.get();
            snapshot.files =
                    snapshot.account.filter(opened -> scratch.isPresent()).map(FileExport::begin);
            snapshot.export = snapshot.account.map(opened -> HistoryExport.begin(opened, scratch));
            snapshot.files.ifPresent(FileExport::list);
        } catch (FatalException | StoreException e) {
            snapshot.failure = Optional.of(e);
        }
        return snapshot;
    }

    /** Returns the histories of the given rooms, as far as there were any and they can be read. */
    public HistorySource of(Map<RoomId, PlacedPolicy> rooms) {
        if (!rooms.isEmpty() && failure.isPresent()) {
            throw failure.get();
        }
        return export.map(histories -> histories.readableOf(rooms)).orElse(HistorySource.NONE);
    }

    /** Returns the stored files of the rooms in a snapshot, as far as they can be read. */
    public FileSource files(SnapshotSource records, FileScope scope) {
        if (failure.isPresent() && mayHaveFiles()) {
            throw failure.get();
        }
        return files.map(listed -> listed.of(records, scope)).orElse(FileSource.NONE);
    }

    public boolean mayHaveFiles() {
        return export.map(HistoryExport::hasFiles)
                .or(() -> dataDir.map(HistoryAccount::hasFiles))
                .orElse(account.isPresent());
    }

    /** Returns the number of messages in the histories of the given rooms; empty if that is unknown. */
    public OptionalLong count(Map<RoomId, PlacedPolicy> rooms) {
        return rooms.isEmpty()
                ? OptionalLong.of(0)
                : export.map(histories -> histories.count(rooms)).orElse(OptionalLong.empty());
    }

    @Override
    public void close() {
        export.ifPresent(HistoryExport::close);
        files.ifPresent(FileExport::close);
        account.ifPresent(HistoryAccount::close);
    }
}
