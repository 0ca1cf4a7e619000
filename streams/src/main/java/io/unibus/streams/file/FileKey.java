package io.unibus.streams.file;

import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.file.FileId;

/** The name of a file among those of all rooms. */
record FileKey(RoomId room, FileId id) {
    static final String PREFIX = "file.";

    String text() {
        return PREFIX + room.value() + "." + id.hex();
    }
}
