package io.unibus.node.damage;

import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.streams.file.FileIndex;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.history.stream.StreamNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.inject.Inject;

/** Names the rooms whose data is in a stream. Thread-safe; it may wait for the store. */
public final class AffectedRooms {
    private final Store store;
    private final SharedHistories shared;
    private final FileIndex files;

    @Inject
    AffectedRooms(Store store, SharedHistories shared, FileIndex files) {
        this.store = store;
        this.shared = shared;
        this.files = files;
    }

    /** Returns what the name of a stream alone tells. */
    static List<String> byName(String stream) {
        return StreamNames.roomOf(stream).map(RoomId::toString).stream().toList();
    }

    /** Returns the ids of the rooms, the first ones with their subjects. */
    List<String> of(String stream) {
        List<String> names = new ArrayList<>();
        idsOf(stream).stream()
                .sorted()
                .forEach(room -> names.add(names.size() < DamagedReplica.MAX_ROOMS ? nameOf(room) : room.toString()));
        return names;
    }

    private Collection<RoomId> idsOf(String stream) {
        if (StreamNames.OF_FILES.contains(stream)) {
            return files.rooms();
        }
        return StreamNames.shardOf(stream)
                .map(shared::roomsIn)
                .orElseGet(() -> StreamNames.roomOf(stream).stream().toList());
    }

    private String nameOf(RoomId room) {
        try {
            return store.findRoom(room)
                    .map(state -> state.room().subject().value() + " (" + room + ")")
                    .orElse(room.toString());
        } catch (StoreException e) {
            return room.toString();
        }
    }
}
