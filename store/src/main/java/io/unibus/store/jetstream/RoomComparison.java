package io.unibus.store.jetstream;

import io.unibus.store.ChangeSource;
import io.unibus.store.StateDifference;
import io.unibus.store.StoreChange;
import io.unibus.store.packed.PackedRoom;
import io.unibus.store.records.RoomRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Derives the changes between two records of a room. */
final class RoomComparison implements ChangeReporter.Comparison<PackedRoom> {
    @Override
    public long revision(PackedRoom record) {
        return record.revision();
    }

    @Override
    public List<StoreChange> between(long revision, @Nullable PackedRoom before, @Nullable PackedRoom after) {
        return StateDifference.ofRoom(
                ChangeSource.ROOMS,
                revision,
                before == null ? null : before.state(),
                after == null ? null : after.state());
    }

    /** Returns the creation if the room was not changed since, and otherwise only that the room was found. */
    @Override
    public List<StoreChange> found(PackedRoom room) {
        RoomRecord record = room.unpack();
        if (record.version() == 1) {
            return between(record.revision(), null, room);
        }
        return List.of(StoreChange.ofRoom(
                ChangeSource.ROOMS,
                record.revision(),
                StoreChange.Kind.ROOM_FOUND,
                record.roomId(),
                Optional.of(record.epoch())));
    }
}
