package io.unibus.mcp.rooms;

import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.MessageHistory;
import io.unibus.client.RoomMessage;
import io.unibus.protocol.message.JobRecordCodec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The messages of a room with history. Its cursors stay valid when the server restarts: they name the room, and a position with an
 * index or, before the first message, a time.
 */
final class StoredMessages implements MessageSource {
    private static final Pattern PLACE = Pattern.compile("(\\d{1,18})\\.(\\d{1,9})|t(\\d{1,15})");

    private final BusRoom room;
    private final InstantSource clock;
    private final String prefix;

    StoredMessages(BusRoom room, InstantSource clock) {
        this.room = room;
        this.clock = clock;
        this.prefix = Integer.toHexString(room.id().value().hashCode()) + "-";
    }

    @Override
    public String firstCursor(Duration past) {
        return prefix + "t" + Math.max(0, clock.millis() - past.toMillis());
    }

    @Override
    public void fill(MessagePage page) {
        try (MessageHistory history = room.history(from(page.cursor()))) {
            for (RoomMessage message : history) {
                String cursor = prefix + message.position().orElseThrow() + "." + message.index();
                if (JobRecordCodec.isRecord(message.type())) {
                    page.skip(0, cursor);
                } else if (!page.add(ShownMessage.of(message), cursor)) {
                    return;
                }
            }
        }
    }

    private From from(String cursor) {
        Matcher place = PLACE.matcher(cursor.startsWith(prefix) ? cursor.substring(prefix.length()) : "");
        if (!place.matches()) {
            throw MessageSource.invalidCursor();
        }
        return place.group(3) == null
                ? From.after(Long.parseLong(place.group(1)), Integer.parseInt(place.group(2)))
                : From.ago(Duration.ofMillis(clock.millis() - Long.parseLong(place.group(3))));
    }
}
