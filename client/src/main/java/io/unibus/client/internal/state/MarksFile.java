package io.unibus.client.internal.state;

import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.protocol.MalformedException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores {@link RoomMarks} in a file. They change too often to be forced to disk, so a loss of power can damage the file,
 * which then counts as missing.
 */
final class MarksFile {
    private final StateFile file;

    MarksFile(Path path) {
        this.file = new StateFile(path);
    }

    /** Returns the marks that were stored last. */
    Optional<RoomMarks> read() {
        try {
            return file.read().map(RoomMarks::decode);
        } catch (MalformedException e) {
            ClientLog.warn(
                    "{0} is damaged, as after a loss of power, and will be replaced; replays of recent frames may be"
                            + " accepted once ({1})",
                    file.path(), e.getMessage());
            return Optional.empty();
        }
    }

    void write(RoomMarks marks) {
        file.write(marks.encode());
    }
}
