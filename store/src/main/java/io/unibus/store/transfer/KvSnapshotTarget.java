package io.unibus.store.transfer;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.LastImport;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.jetstream.RoomDeletion;
import io.unibus.store.kv.BatchPut;
import io.unibus.store.kv.BucketEntry;
import io.unibus.store.kv.BucketReader;
import io.unibus.store.kv.BucketWriter;
import io.unibus.store.kv.ConfirmedFollowers;
import io.unibus.store.kv.ConnectionSource;
import io.unibus.store.kv.DamagedReplicas;
import io.unibus.store.kv.EntryListener;
import io.unibus.store.kv.JetStreamReader;
import io.unibus.store.kv.JetStreamWriter;
import io.unibus.store.kv.Precondition;
import io.unibus.store.kv.QuorumConfirmedFollowers;
import io.unibus.store.kv.TaskTimer;
import io.unibus.store.records.Bucket;
import io.unibus.store.records.BucketKeys;
import io.unibus.store.records.ProvenanceIds;
import io.unibus.store.records.UndecodableRecords;
import io.unibus.store.snapshot.Comparison;
import io.unibus.store.snapshot.MergeJoin;
import io.unibus.store.snapshot.PeekedCursor;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.Revocations;
import io.unibus.store.snapshot.SnapshotRecord;
import io.unibus.store.snapshot.SnapshotSection;
import io.unibus.store.snapshot.SnapshotSource;
import io.unibus.store.snapshot.SnapshotTarget;
import io.unibus.store.sqlite.SpillSorter;
import io.unibus.store.thread.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Imports snapshots into the five buckets, which must exist. Not thread-safe; close it after use. */
public final class KvSnapshotTarget implements SnapshotTarget, AutoCloseable {
    private static final String MARKER_KEY = "_migrated";
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

    private final BucketWriter writer;
    private final BucketReader reader;
    private final Function<Map<Bucket, EntryListener>, ConfirmedFollowers> follow;
    private final KvImport.Chunk chunk;
    private final LongSupplier nanoTime;
    private final Runnable onClose;

    public KvSnapshotTarget(
            BucketWriter writer,
            BucketReader reader,
            Function<Map<Bucket, EntryListener>, ConfirmedFollowers> follow,
            KvImport.Chunk chunk,
            LongSupplier nanoTime,
            Runnable onClose) {
        this.writer = writer;
        this.reader = reader;
        this.follow = follow;
        this.chunk = chunk;
        this.nanoTime = nanoTime;
        this.onClose = onClose;
    }

    /**
     * The marker of a completed migration.
     *
     * @param source the digest of the manifest of the source
     * @param records the number of records in the source
     * @param at the time of completion
     */
    public record Marker(String source, long records, Instant at) {
        private static Marker fromJson(byte[] bytes) {
            JsonObject json = JsonObject.parse(bytes);
            Marker marker =
                    new Marker(json.requiredString("source"), json.requiredLong("records"), json.requiredInstant("at"));
            json.refuseUnknownFields();
            return marker;
        }

        private byte[] toJson() {
            return JsonWriter.object(json -> {
                json.field("source", source);
                json.field("records", records);
                json.field("at", at);
            });
        }
    }

    /**
     * Creates a target. Does not contact the servers yet.
     *
     * @param timeout the time limit of a write, and of waiting for a quorum
     */
    public static KvSnapshotTarget open(ConnectionSource connections, Duration timeout) {
        return open(connections, timeout, DamagedReplicas.NONE);
    }

    /** Creates a target whose snapshots read none of the given replicas. */
    public static KvSnapshotTarget open(ConnectionSource connections, Duration timeout, DamagedReplicas damage) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(1, DaemonThreads.named("unibus-import-timer"));
        LongSupplier nanoTime = System::nanoTime;
        return new KvSnapshotTarget(
                new JetStreamWriter(connections, TaskTimer.on(executor), nanoTime, timeout),
                new JetStreamReader(connections, nanoTime, timeout, damage),
                listeners -> new QuorumConfirmedFollowers(connections, listeners, nanoTime, timeout, damage),
                KvImport.Chunk.DEFAULT,
                nanoTime,
                executor::shutdownNow);
    }

    /** Takes a snapshot of all buckets, on which an import can be based. */
    public KvSnapshotSource snapshot() {
        return KvSnapshotSource.of(read(EnumSet.allOf(Bucket.class)));
    }

    /**
     * Takes a snapshot that is only read. Leaves out the buckets with projections, whose content follows from the
     * rooms.
     */
    public SnapshotSource source() {
        return KvSnapshotSource.of(read(EnumSet.of(Bucket.ROOMS, Bucket.ROOM_KEYS, Bucket.USERS)));
    }

    /** Takes a snapshot like {@link #source}, of buckets that have layout 1 or are being upgraded from it. */
    public SnapshotSource sourceOfLayoutOne() {
        return KvSnapshotSource.ofLayoutOne(rowsOfLayoutOne());
    }

    SnapshotRows rowsOfLayoutOne() {
        return read(EnumSet.of(Bucket.ROOMS, Bucket.MEMBERS, Bucket.ROOM_KEYS, Bucket.USERS));
    }

    private SnapshotRows read(Set<Bucket> buckets) {
        return KvSnapshotSource.read(follow, buckets, nanoTime, SNAPSHOT_TIMEOUT);
    }

    /**
     * Converts all records of layout 1 after a backup, and compares the result with it. No node may serve meanwhile. Continues
     * a conversion that was interrupted, on whichever node.
     *
     * @param directory the directory for the backup, which no other process writes into
     * @throws io.unibus.store.errors.StoreUnusableException when a record cannot be converted, or the result differs
     * @throws io.unibus.store.errors.StoreException when the servers did not accept all writes; a later call continues
     * @throws io.unibus.store.snapshot.SnapshotException when the backup cannot be written
     */
    public void convertLayoutOne(Path directory) {
        new LayoutOneUpgrade(this, writer, reader, directory).run();
    }

    /**
     * {@inheritDoc}
     *
     * <p>The record of a room is written only after its sealed keys and links. So no reader ever sees an incomplete
     * room, even if the import is interrupted. The next import completes an interrupted one.
     *
     * @throws io.unibus.store.errors.StoreException when the servers did not accept all writes; a later import continues
     */
    @Override
    public Comparison importFrom(SnapshotSource given, ProgressListener progress, Runnable first) {
        progress.at(ProgressListener.Step.READ_TARGET, 0, 0);
        try (KvSnapshotSource before = snapshot()) {
            SnapshotSource source = Revocations.in(before).appliedTo(given);
            Comparison comparison = Comparison.between(source, before, progress);
            if (comparison.isConflict()) {
                return comparison;
            }
            first.run();
            if (!comparison.isEqual()) {
                new KvImport(writer, reader, before, ProvenanceIds.ANY, chunk, progress).run(source);
                requireAll(source, progress);
            }
            return comparison;
        }
    }

    /**
     * Compares both sides again. This is necessary because a node may have removed entries of an earlier, interrupted
     * import after they were found here. Other changes are no fault, since waiting clients return as soon as their users exist.
     */
    private void requireAll(SnapshotSource source, ProgressListener progress) {
        progress.at(ProgressListener.Step.READ_TARGET, 0, 0);
        try (SnapshotSource now = source()) {
            Comparison after = Comparison.between(source, now, progress);
            if (after.missing() > 0) {
                throw new StoreUnavailableException(
                        "The buckets were changed during the import: " + after.missing() + " records are missing, "
                                + after.differing() + " differ and " + after.extra()
                                + " are new. To do: make sure that nobody"
                                + " uses the cluster yet, and try again.",
                        null);
            }
        }
    }

    /**
     * Brings the buckets to the state of {@code source}: writes missing records, and replaces or removes stale ones.
     * Call it only after a comparison has found no conflicts.
     *
     * @param found the snapshot of the buckets that was compared
     * @param migration the secret name of the migration, by which {@link KvSnapshotSource#isMadeBy} recognizes its
     *     records
     * @throws io.unibus.store.errors.StoreException when the servers did not accept all writes; a later call continues
     */
    public void write(SnapshotSource source, KvSnapshotSource found, String migration, ProgressListener progress) {
        ProvenanceIds ids = new ProvenanceIds(migration);
        List<SnapshotRecord.OfRoom> deleted =
                onlyFound(source, found, SnapshotSection.ROOMS, SnapshotRecord.OfRoom.class);
        List<SnapshotRecord.OfDeletedRoom> forgotten =
                onlyFound(source, found, SnapshotSection.DELETED_ROOMS, SnapshotRecord.OfDeletedRoom.class);
        if (deleted.isEmpty() && forgotten.isEmpty()) {
            new KvImport(writer, reader, found, ids, chunk, progress).run(source);
            return;
        }
        deleted.forEach(room -> remove(room.room(), found));
        forgotten.forEach(room -> remove(room.room(), List.of(), found));
        progress.at(ProgressListener.Step.READ_TARGET, 0, 0);
        try (KvSnapshotSource now = snapshot()) { // after the subjects of those rooms were released
            new KvImport(writer, reader, now, ids, chunk, progress).run(source);
        }
    }

    /** Returns the records of a section that the source does not have, and may have had in an earlier run. */
    private static <T extends SnapshotRecord> List<T> onlyFound(
            SnapshotSource source, KvSnapshotSource found, SnapshotSection section, Class<T> type) {
        List<T> only = new ArrayList<>();
        try (PeekedCursor wanted = new PeekedCursor(source.from(section));
                PeekedCursor old = new PeekedCursor(found.from(section))) {
            MergeJoin.forEach(wanted, old, type::isInstance, (record, existing) -> {
                if (record.isEmpty()) {
                    only.add(type.cast(existing.orElseThrow()));
                }
            });
        }
        return only;
    }

    private void remove(Room room, KvSnapshotSource found) {
        remove(
                room.roomId(),
                List.of(BatchPut.removal(BucketKeys.subject(room.subject()), Precondition.NOTHING)),
                found);
    }

    /** Removes a room or its tombstone, together with other entries. */
    private void remove(RoomId room, List<BatchPut> others, KvSnapshotSource found) {
        long revision = found.rows()
                .find(SnapshotRows.room(room))
                .map(SpillSorter.Row::revision)
                .orElseThrow();
        List<BatchPut> removal = new ArrayList<>(others);
        removal.add(BatchPut.removal(BucketKeys.room(room), new Precondition.KeyAt(revision)));
        if (BucketWriter.await(writer.putAll(Bucket.ROOMS, removal), WRITE_TIMEOUT)
                .isEmpty()) {
            throw new StoreUnavailableException(
                    "Room " + room + " was changed in the cluster while the import removed it there, as in the"
                            + " source. To do: make sure that nobody uses the cluster yet, and try again.",
                    null);
        }
        RoomDeletion.purge(writer, room);
    }

    /** Returns the generation of the last import that has begun to record itself; 0 if there was none. */
    public long generation() {
        return reader.readLeader(Bucket.USERS, BucketKeys.importPart(0))
                .filter(entry -> !entry.deleted())
                .map(entry -> LastImport.generationIn(entry.value()))
                .orElse(0L);
    }

    /** Replaces the last import. It is in the bucket of the users, so that a node that knows a later user knows it too. */
    public void putLastImport(LastImport last) {
        List<byte[]> parts = last.toParts();
        for (int index = 0; index < parts.size(); index++) {
            String key = BucketKeys.importPart(index);
            long revision = reader.readLeader(Bucket.USERS, key)
                    .map(BucketEntry::revision)
                    .orElse(0L);
            byte[] part = parts.get(index);
            OptionalLong put = BucketWriter.await(
                    writer.put(Bucket.USERS, key, part, new Precondition.KeyAt(revision)), WRITE_TIMEOUT);
            if (put.isEmpty()
                    && reader.readLeader(Bucket.USERS, key)
                            .filter(entry -> Arrays.equals(entry.value(), part))
                            .isEmpty()) {
                throw new StoreUnavailableException("another import runs at this moment. To do: try again.", null);
            }
        }
    }

    /** Returns the marker of a completed migration, if there is one. */
    public Optional<Marker> marker() {
        return markerEntry().filter(entry -> !entry.deleted()).map(entry -> {
            try {
                return Marker.fromJson(entry.value());
            } catch (MalformedException e) {
                throw UndecodableRecords.exception(Bucket.USERS, MARKER_KEY, e.getMessage());
            }
        });
    }

    /** Marks a migration as complete, replacing an earlier marker. */
    public void putMarker(Marker marker) {
        long revision = markerEntry().map(BucketEntry::revision).orElse(0L);
        OptionalLong put = BucketWriter.await(
                writer.put(Bucket.USERS, MARKER_KEY, marker.toJson(), new Precondition.KeyAt(revision)), WRITE_TIMEOUT);
        if (put.isEmpty() && marker().filter(marker::equals).isEmpty()) {
            throw new StoreUnavailableException(
                    "another migration completed at this moment. To do: run it again.", null);
        }
    }

    private Optional<BucketEntry> markerEntry() {
        return reader.readLeader(Bucket.USERS, MARKER_KEY);
    }

    @Override
    public void close() {
        onClose.run();
    }
}
