package io.unibus.client.internal.receive;

import io.unibus.client.StateDirectoryException;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.protocol.RoomId;
import java.time.Duration;

/**
 * Stores which frames a lane has received, a second after the first new one, so that replays are still refused after a
 * restart. Used by the lane's tasks.
 */
final class MarkKeeper {
    private static final Duration SAVE_DELAY = Duration.ofSeconds(1);

    private final RoomId room;
    private final RoomMemory memory;
    private final LaneInbox inbox;
    private final ClientRuntime runtime;
    private boolean isScheduled;
    private boolean hasFailed;

    MarkKeeper(RoomId room, RoomMemory memory, LaneInbox inbox, ClientRuntime runtime) {
        this.room = room;
        this.memory = memory;
        this.inbox = inbox;
        this.runtime = runtime;
    }

    /** Runs a task between two frames in a second, unless one waits for that. */
    void saveSoon(Runnable save) {
        if (!isScheduled) {
            isScheduled = true;
            runtime.schedule(
                    SAVE_DELAY,
                    () -> inbox.add(() -> {
                        isScheduled = false;
                        save.run();
                        if (hasFailed) {
                            saveSoon(save);
                        }
                    }));
        }
    }

    /** Returns whether something has changed that is not stored yet. */
    boolean isDue() {
        return isScheduled;
    }

    void store(RoomMarks marks) {
        try {
            memory.saveMarks(room, marks);
            hasFailed = false;
        } catch (StateDirectoryException e) { // as on a full disk
            if (!hasFailed) {
                ClientLog.warn("received frames are not recorded now: {0}", e.getMessage());
            }
            hasFailed = true;
        }
    }
}
