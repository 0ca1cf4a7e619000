package io.unibus.client;

import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.HistoryStorage;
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

    /** Returns the number of positions from the first to the last. */
    public static long positions(ControlPlaneClient node, RoomId room) {
        HistoryPage page = node.history(room, 0, 1);
        return page.last() - page.beginning();
    }

    public static boolean isShared(ControlPlaneClient node, RoomId room) {
        return node.history(room, 0, 1).storage() != HistoryStorage.OWN_STREAM;
    }
}
