package io.unibus.store;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Room;

/** The user for whose limits a room counts. Inherited rooms count apart, so that nobody can use up another's limit by leaving. */
public record RoomPayer(Endpoint user, boolean isHeir) {
    public static RoomPayer of(RoomState state) {
        Room room = state.room();
        return new RoomPayer(
                room.owner(),
                state.member(room.owner())
                        .filter(owner -> owner.joinedAt().equals(room.createdAt()))
                        .isEmpty());
    }
}
