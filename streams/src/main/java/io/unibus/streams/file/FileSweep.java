package io.unibus.streams.file;

import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.streams.file.FileRecord.Phase;
import io.unibus.streams.jetstream.Freshness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Moves files that are over through their last phases. It may stop between any two requests. Not thread-safe. */
final class FileSweep {
    /** After this time, all nodes have seen that a file was freed, and late chunks have arrived. */
    private static final Duration FREED_LIFETIME = Duration.ofMinutes(2);

    private static final Duration HELD_PERIOD = HeldFileSweep.GRACE.dividedBy(20);

    private final Store store;
    private final FileStreams storage;
    private final FileIndex index;
    private final HeldFileSweep held;
    private final BooleanSupplier isExporting;
    private Instant heldSweptAt = Instant.EPOCH;

    FileSweep(Store store, FileStreams storage, FileIndex index, LongSupplier nanoTime) {
        this.store = store;
        this.storage = storage;
        this.index = index;
        this.isExporting = ExportHold.watch(storage, nanoTime);
        this.held = new HeldFileSweep(storage, isExporting);
    }

    void run(Instant now) {
        List<FileRecord> ofQueues = new ArrayList<>();
        Map<RoomId, Boolean> deletedRooms = new HashMap<>();
        for (FileRecord file : index.read(storage, Freshness.ANY)) {
            RoomId room = file.key().room();
            if (file.phase() == Phase.FREED || file.phase() == Phase.DELETED) {
                removeIfDue(file, now);
            } else if (!file.isLive(now)
                    || deletedRooms.computeIfAbsent(
                            room, store::isDeleted)) { // a room that is only not found may be imported next
                storage.replace(file.in(Phase.DELETED, now));
            } else if (file.isComplete() && file.reservation().isHeld()) {
                ofQueues.add(file);
            }
        }
        if (Duration.between(heldSweptAt, now).abs().compareTo(HELD_PERIOD) >= 0) {
            heldSweptAt = now;
            held.run(
                    ofQueues.stream()
                            .filter(file -> store.findRoom(file.key().room()).isPresent())
                            .toList(),
                    now);
        }
        free(Freshness.ANY, now);
    }

    /** Reads the changes and forgets all graces, for a node that does not lead. */
    void follow(Instant now) {
        held.run(List.of(), now);
        index.read(storage, Freshness.ANY);
    }

    /** Purges the chunks of deleted files, unless an export may be reading them. */
    void free(Freshness freshness, Instant now) {
        List<FileRecord> deleted = index.read(storage, freshness).stream()
                .filter(file -> file.phase() == Phase.DELETED)
                .toList();
        if (deleted.isEmpty() || isExporting.getAsBoolean()) {
            return;
        }
        for (FileRecord file : deleted) {
            storage.purgeChunks(file);
            storage.replace(file.in(Phase.FREED, now));
        }
    }

    private void removeIfDue(FileRecord file, Instant now) {
        if (file.phase() == Phase.FREED && file.isOlderThan(FREED_LIFETIME, now)) {
            storage.purgeChunks(file);
            storage.records().purge(List.of(file.key().text()), file.revision());
            index.forget(file);
        }
    }
}
