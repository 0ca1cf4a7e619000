package io.unibus.streams.history.transfer;

import io.unibus.protocol.RoomId;
import java.util.List;

/** Thrown when the target of a migration has other messages than its source. Nothing was changed. */
public final class HistoryConflictException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_NAMED = 20;

    HistoryConflictException(List<RoomId> rooms) {
        super("the target has other messages than the source in " + rooms.size() + " histories, of the rooms "
                + rooms.stream().limit(MAX_NAMED).toList() + "; none of them was changed or deleted");
    }
}
