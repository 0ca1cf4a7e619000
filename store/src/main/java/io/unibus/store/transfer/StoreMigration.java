package io.unibus.store.transfer;

import io.unibus.store.LastImport;
import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.Integrity;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotException;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.sqlite.LastImportFile;
import io.unibus.store.sqlite.MigrationMarkers;
import io.unibus.store.sqlite.SqliteBackup;
import io.unibus.store.sqlite.SqliteSnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Migrates a control plane from a SQLite file to the buckets of a cluster. The steps are: block writes to the source,
 * verify it, back it up, write to the target, compare both sides completely, mark the migration as complete, and
 * unblock the source, which refuses writes from then on. If a node is using the source, most records are written from a
 * backup before writes are blocked.
 *
 * <p>An interrupted migration is completed by another run, even if the source has changed in between. Such a run
 * updates only records that an earlier run of the same migration wrote and that nobody has changed since. The migration
 * is marked as complete only if both sides are equal. The source itself is not changed.
 */
public final class StoreMigration {
    private final Path database;
    private final KvSnapshotTarget target;
    private final InstantSource clock;
    private final Duration timeout;
    private final ProgressListener progress;
    private boolean replacesUsers;
    private MessageMigration messages = MessageMigration.NONE;

    /**
     * Creates a migration. Call {@link #run} or {@link #runOnline} to begin.
     *
     * @param timeout how long to wait for other writers of the source
     */
    public StoreMigration(
            Path database, KvSnapshotTarget target, InstantSource clock, Duration timeout, ProgressListener progress) {
        this.database = database.toAbsolutePath().normalize();
        this.target = target;
        this.clock = clock;
        this.timeout = timeout;
        this.progress = progress;
    }

    /**
     * Makes the migration replace active users of the target who differ in the source, such as an admin who was added on
     * both sides, and forget rooms that were deleted in the target. Otherwise these are conflicts, as users whom the
     * target has revoked are in any case.
     */
    public StoreMigration replacingUsers() {
        replacesUsers = true;
        return this;
    }

    /** Makes the migration also stop the peers of the source, and move their messages. */
    public StoreMigration with(MessageMigration messageMigration) {
        messages = messageMigration;
        return this;
    }

    /**
     * The result of a run.
     *
     * @param source the manifest of the source
     * @param before the comparison with the target before anything was written
     * @param after the comparison with the target now; the same as {@code before} if nothing was written
     * @param backup the backup of the source, if one was made
     * @param earlier the marker of an earlier migration into this target
     * @param completed whether the migration is marked as complete
     * @param written the number of records that were written, replaced or removed
     * @param writtenInHold the number of those records that were written while writes to the source were blocked
     * @param readOnly how long writes to the source were blocked
     */
    public record Report(
            SnapshotManifest source,
            Comparison before,
            Comparison after,
            Optional<Path> backup,
            Optional<KvSnapshotTarget.Marker> earlier,
            boolean completed,
            long written,
            long writtenInHold,
            Duration readOnly) {
        /** Returns whether both sides are equal. */
        public boolean isEqual() {
            return after.isEqual();
        }
    }

    /** Returns the path of the journal of a database, whether or not it exists. */
    public static Path unfinished(Path database) {
        return MigrationMarkers.migrating(database);
    }

    /** Compares both sides without changing anything, and returns what {@link #run} would find. */
    public Report check() {
        try (SqliteSnapshotSource source = SqliteSnapshotSource.open(database, timeout)) {
            Run run = new Run();
            SnapshotManifest manifest = verify(source);
            try (KvSnapshotSource found = read(target::snapshot)) {
                Comparison comparison = run.compare(source, found);
                if (!comparison.isConflict() && !run.wasCompleted(manifest)) {
                    messages.check(source);
                }
                return run.report(manifest, comparison);
            }
        }
    }

    /**
     * Migrates a source that no node is using. Does nothing if the migration is already complete. Writes nothing if the
     * target has other records than the source, or different ones.
     *
     * @param backup whether to back up the source before anything is written
     * @throws io.unibus.store.errors.StoreException when a side cannot be read or written now
     * @throws SnapshotException when the source is not a consistent control plane, or a file cannot be written
     */
    public Report run(boolean backup) {
        return withLock(() -> new Run().finish(backup));
    }

    /**
     * Migrates a source that a node may be using, like {@link #run}. The writes of the node are blocked only while the
     * changes since the backup are written. Once the migration is complete, they are refused.
     */
    public Report runOnline() {
        return withLock(() -> {
            Run run = new Run();
            if (MigrationMarker.read(database).isPresent()) { // the source refuses writes already
                return run.finish(true);
            }
            Optional<Report> conflict = run.writeFromBackup();
            return conflict.isPresent() ? conflict.get() : run.finish(false);
        });
    }

    private Report withLock(Supplier<Report> work) {
        SqliteSnapshotSource.requireFile(database);
        MigrationLock lock = MigrationLock.take(database);
        try {
            return work.get();
        } finally {
            lock.close();
        }
    }

    private SnapshotManifest verify(SqliteSnapshotSource source) {
        try {
            Integrity.require(source);
        } catch (SnapshotException e) {
            throw new SnapshotException(
                    "the database " + database + " is inconsistent: " + e.getMessage()
                            + ". Nothing was written. Restore it from a backup",
                    e);
        }
        return SnapshotManifest.of(source, progress, ProgressListener.Step.CHECK_SOURCE);
    }

    private <T> T read(Supplier<T> reading) {
        progress.at(ProgressListener.Step.READ_TARGET, 0, 0);
        return reading.get();
    }

    /** The state of one run. */
    private final class Run {
        private final Optional<KvSnapshotTarget.Marker> earlier = target.marker();
        private Optional<MigrationJournal> journal = MigrationJournal.read(database);
        private Optional<Path> copy = Optional.empty();
        private @Nullable Comparison first;
        private boolean completed;
        private long written;
        private long writtenInHold;
        private Instant blockedSince = Instant.MAX;
        private Duration readOnly = Duration.ZERO;

        /**
         * Writes the content of a new backup while the source stays in use. Returns a report if there are conflicts.
         */
        Optional<Report> writeFromBackup() {
            Path backup = backUp();
            copy = Optional.of(backup);
            try (SqliteSnapshotSource source = SqliteSnapshotSource.open(backup, timeout)) {
                SnapshotManifest manifest = verify(source);
                try (KvSnapshotSource found = read(target::snapshot)) {
                    Comparison comparison = compare(source, found);
                    if (!comparison.isConflict()) {
                        messages.copy(source);
                        write(source, found, comparison);
                        return Optional.empty();
                    }
                    discard(backup);
                    return Optional.of(report(manifest, comparison));
                }
            }
        }

        /** Blocks writes to the source, writes the remaining records and completes the migration. */
        Report finish(boolean backup) {
            Report report;
            try (SqliteSnapshotSource source =
                    SqliteSnapshotSource.openHoldingWrites(database, timeout, () -> blockedSince = clock.instant())) {
                report = finish(source, backup);
            }
            readOnly = Duration.between(blockedSince, clock.instant());
            return report(report.source(), report.after());
        }

        private Report finish(SqliteSnapshotSource source, boolean backup) {
            SnapshotManifest manifest = verify(source);
            boolean movesMessages = !wasCompleted(manifest);
            Comparison after;
            try (KvSnapshotSource found = read(target::snapshot)) {
                after = compare(source, found);
                if (!after.isConflict() && movesMessages) {
                    messages.stopPeers();
                    messages.copy(source);
                }
                if (!after.isConflict() && !after.isEqual()) {
                    copy = backup ? Optional.of(backUp()) : copy;
                    write(source, found, after);
                    writtenInHold = after.toWrite();
                }
            }
            if (writtenInHold > 0) {
                try (SnapshotSource found = read(target::source)) {
                    after = Comparison.between(source, found, progress);
                }
            }
            if (after.isEqual()) {
                if (movesMessages) {
                    messages.confirm(source);
                }
                complete(manifest);
            }
            return report(manifest, after);
        }

        /** Returns whether an earlier run has completed this migration. */
        boolean wasCompleted(SnapshotManifest manifest) {
            return MigrationMarker.read(database).isPresent()
                    && earlier.filter(marker -> marker.source().equals(manifest.digest()))
                            .isPresent();
        }

        /** Compares both sides completely. */
        Comparison compare(SnapshotSource source, KvSnapshotSource found) {
            Comparison comparison = Comparison.replacing(
                    source,
                    found,
                    progress,
                    record -> isReplaceable(record)
                            || journal.map(MigrationJournal::name)
                                    .filter(name -> found.isMadeBy(name, record))
                                    .isPresent());
            first = first == null ? comparison : first;
            return comparison;
        }

        private boolean isReplaceable(SnapshotRecord record) {
            boolean mayGo = record instanceof SnapshotRecord.OfDeletedRoom
                    || (record instanceof SnapshotRecord.OfUser found
                            && found.user().isActive());
            return replacesUsers && earlier.isEmpty() && mayGo;
        }

        private void write(SnapshotSource source, KvSnapshotSource found, Comparison comparison) {
            if (comparison.isEqual()) {
                return;
            }
            MigrationJournal current = journal.orElseGet(() -> MigrationJournal.create(database, clock.instant()));
            journal = Optional.of(current);
            target.write(source, found, current.name(), progress);
            written += comparison.toWrite();
        }

        private Path backUp() {
            progress.at(ProgressListener.Step.BACK_UP, 0, 0);
            return SqliteBackup.take(database, clock.instant(), timeout);
        }

        private void discard(Path backup) {
            copy = Optional.empty();
            try {
                Files.delete(backup);
            } catch (IOException e) {
                copy = Optional.of(backup); // so that the report names it
            }
        }

        /**
         * Marks the migration as complete, first in the cluster and then beside the database. The file beside the
         * database makes its node refuse writes and starts, and from then on the target may change.
         */
        private void complete(SnapshotManifest manifest) {
            Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
            LastImport lastImport = LastImportFile.read(database);
            if (lastImport.generation() > 0 && lastImport.generation() > target.generation()) {
                target.putLastImport(lastImport); // or the peers of a restored node would refuse the cluster
            }
            if (earlier.filter(marker -> marker.source().equals(manifest.digest()))
                    .isEmpty()) {
                target.putMarker(new KvSnapshotTarget.Marker(manifest.digest(), manifest.count(), now));
            }
            if (MigrationMarker.read(database)
                    .filter(file -> file.source().equals(manifest.digest()))
                    .isEmpty()) {
                new MigrationMarker(now, manifest.digest()).write(database);
            }
            MigrationJournal.remove(database);
            completed = true;
        }

        Report report(SnapshotManifest manifest, Comparison after) {
            Comparison before = first == null ? after : first;
            return new Report(manifest, before, after, copy, earlier, completed, written, writtenInHold, readOnly);
        }
    }
}
