package io.unibus.node.bus;

/** Runs the contract of histories on rooms that share a stream. */
final class SharedRoomHistoryIT extends RoomHistoryIT {
    @Override
    String ownStreams() {
        return "0";
    }
}
