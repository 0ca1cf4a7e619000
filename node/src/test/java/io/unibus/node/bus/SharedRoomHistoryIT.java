package io.unibus.node.bus;

import org.junit.jupiter.api.Tag;

/** Runs the contract of histories on rooms that share a stream. */
@Tag("long")
final class SharedRoomHistoryIT extends RoomHistoryIT {
    @Override
    String ownStreams() {
        return "0";
    }
}
