package io.unibus.streams.history.shared;

import io.unibus.protocol.RoomId;
import io.unibus.store.RoomState;
import io.unibus.streams.history.stream.StreamNames;
import java.util.Optional;

/** A room whose history is in a shard. */
public record SharedRoom(RoomId id, int shard) {
    /** Returns the place of a room's history; empty if it is not shared. */
    public static Optional<SharedRoom> of(RoomState state) {
        return state.shard().stream()
                .mapToObj(shard -> new SharedRoom(state.room().roomId(), shard))
                .findFirst();
    }

    /** Returns the room of a subject with three tokens: a prefix, the shard and the id. */
    static SharedRoom ofSubject(String subject) {
        String[] tokens = subject.split("\\.", -1);
        return new SharedRoom(new RoomId(tokens[2]), Integer.parseInt(tokens[1]));
    }

    String subject() {
        return SharedSubjects.records(shard) + id.value();
    }

    String stream() {
        return StreamNames.ofShard(shard);
    }
}
