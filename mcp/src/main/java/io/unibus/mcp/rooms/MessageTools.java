package io.unibus.mcp.rooms;

import io.unibus.client.Receipt;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.time.Duration;

/** The tools {@code send} and {@code read}. */
final class MessageTools {
    /** A node may be late with a stored message that the bus has delivered, so a reader that waits looks again after this long. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

    private final RoomAccess access;

    MessageTools(RoomAccess access) {
        this.access = access;
    }

    JsonMap send(ToolArguments arguments) throws InterruptedException {
        String text = arguments.text("text");
        Receipt receipt =
                RoomAccess.await(access.room(arguments.text("room")).bus().publish(text));
        return ToolResult.of(Json.object().with("stored", receipt.isStored()));
    }

    JsonMap read(ToolArguments arguments, ToolClock clock) throws InterruptedException {
        clock.allowWait(arguments.seconds("wait_seconds"));
        Duration past = arguments.seconds("since_seconds");
        int limit = (int) arguments.integer("limit");
        OpenRoom room = access.room(arguments.text("room"));
        String cursor =
                arguments.optionalText("cursor").orElseGet(() -> room.messages().firstCursor(past));
        MessagePage page = new MessagePage(cursor, limit);
        while (true) {
            long seen = room.changes();
            room.messages().fill(page);
            Duration left = clock.waitLeft();
            if (page.isWorthReturning() || left.isZero()) {
                room.takeNotices().forEach(page::note);
                return ToolResult.of(page.toJson());
            }
            room.awaitChange(seen, left.compareTo(LONGEST_PAUSE) < 0 ? left : LONGEST_PAUSE);
        }
    }
}
