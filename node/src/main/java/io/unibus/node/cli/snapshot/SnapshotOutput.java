package io.unibus.node.cli.snapshot;

import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.snapshot.DamagedHistories;
import io.unibus.node.snapshot.HistorySnapshot;
import io.unibus.protocol.RoomId;
import io.unibus.store.snapshot.HistoriesAndFiles;
import io.unibus.store.snapshot.HistorySource;
import io.unibus.store.snapshot.PlacedPolicy;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotFile;
import io.unibus.store.snapshot.SnapshotHistory;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.snapshot.SnapshotSummary;
import io.unibus.streams.history.transfer.HistoryImport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The new file of {@code snapshot export} or {@code rescue}. */
record SnapshotOutput(Path file, SnapshotFile.Coding coding, HistoryOption option, ProgressListener progress) {
    record Written(SnapshotManifest manifest, MessageReport messages) {}

    /** Writes the file. If it has histories or stored files, and is not encrypted for another, reads it again and compares. */
    Written write(SnapshotSource records, HistorySnapshot messages, Supplier<List<DamagedReplica>> diskCheck) {
        Map<RoomId, PlacedPolicy> rooms = SnapshotHistory.placesIn(records);
        HistorySource histories = option.isLeftOut()
                ? HistorySource.NONE
                : new DamagedHistories(
                        new HistoriesAndFiles(messages.of(rooms), messages.files(records, option.files())),
                        rooms,
                        diskCheck);
        SnapshotSummary summary = SnapshotFile.write(file, coding, records, histories, progress);
        if (coding.equals(SnapshotFile.Coding.PLAIN) && (!histories.histories().isEmpty() || summary.files() > 0)) {
            requireWritten(summary);
        }
        return new Written(
                summary.records(),
                option.isLeftOut()
                        ? MessageReport.left(rooms.size(), messages.count(rooms))
                                .with(summary.failures())
                                .with(messages.mayHaveFiles() ? FileReport.ALL_LEFT : FileReport.NONE)
                        : MessageReport.of(
                                        "copied",
                                        rooms.size(),
                                        summary.histories().histories(),
                                        new HistoryImport.Counts(
                                                summary.histories().messages() - summary.oversized(),
                                                0,
                                                0,
                                                summary.oversized()))
                                .with(summary.failures())
                                .with(FileReport.of(summary.files(), 0, option.files())));
    }

    private void requireWritten(SnapshotSummary summary) {
        try (SnapshotFile read = SnapshotFile.open(file, coding, progress)) {
            if (!read.summary().hasSameContentAs(summary)) {
                throw new SnapshotException(file + " is not what was written: delete it, and take the snapshot again");
            }
        }
    }

    /** Returns the directory for temporary copies of queues; empty if they are left out. */
    Optional<Path> scratch() {
        return option.isLeftOut()
                ? Optional.empty()
                : Optional.ofNullable(file.toAbsolutePath().getParent());
    }
}
