package io.unibus.client;

import io.unibus.client.internal.http.HistoryPage;
import io.unibus.protocol.RoomId;
import java.util.ArrayList;
import java.util.List;

/** A room's history as a node gives it out, before the library verifies it and leaves out what came twice. */
public final class RawHistory {
    private static final int PAGE = 1_000;

    private RawHistory() {}

    /** Returns the message ids of all stored frames, in their order. */
    public static List<String> messageIds(ControlPlaneClient node, RoomId room) {
        List<String> ids = new ArrayList<>();
        long after = 0;
        while (true) {
            HistoryPage page = node.history(room, after, PAGE);
            page.frames().forEach(frame -> ids.add(frame.messageId()));
            if (!page.hasMore()) {
                return ids;
            }
            if (page.through() <= after) {
                throw new AssertionError("the history of " + room + " does not go on after " + after);
            }
            after = page.through();
        }
    }
}
