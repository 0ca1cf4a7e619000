package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.ArrayList;
import java.util.List;

/** The result of one {@code read} while it is collected. Not thread-safe. */
final class MessagePage {
    private final int limit;
    private final BoundedList messages = new BoundedList();
    private final List<String> notices = new ArrayList<>();
    private String cursor;
    private long dropped;
    private boolean hasMore;
    private boolean hasOthers;

    MessagePage(String cursor, int limit) {
        this.cursor = cursor;
        this.limit = limit;
    }

    /** Returns the cursor after its last message. */
    String cursor() {
        return cursor;
    }

    /** Adds a message and the cursor after it, and returns true, unless the page is full. */
    boolean add(ShownMessage message, String after) {
        hasMore = messages.count() == limit || !messages.add(message.json());
        if (!hasMore) {
            cursor = after;
            hasOthers |= !message.isMine();
        }
        return !hasMore;
    }

    /** Moves the cursor over entries that are not shown, of which this many are messages that are gone. */
    void skip(long count, String after) {
        dropped += count;
        cursor = after;
    }

    void note(String notice) {
        notices.add(notice);
    }

    /** Returns whether a reader that waits should get it now. */
    boolean isWorthReturning() {
        return hasOthers || hasMore || dropped > 0;
    }

    JsonMap toJson() {
        JsonMap result = Json.object()
                .with("messages", messages.toJson())
                .with("cursor", cursor)
                .with("more", hasMore);
        if (dropped == 0) {
            return BoundedList.withNotices(result, notices);
        }
        List<String> all = new ArrayList<>(notices);
        all.add(dropped + " unread messages are lost: this room has no history, and only the latest are kept for you.");
        return BoundedList.withNotices(result.with("dropped", dropped), all);
    }
}
