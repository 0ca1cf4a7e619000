package io.unibus.gateway.view;

import io.unibus.client.RoomMessage;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The place of a message in a history. Its text is the protocol's cursor. */
public record HistoryPlace(long position, int index) {
    private static final Pattern CURSOR = Pattern.compile("([0-9]{1,18})(?:\\.([0-9]{1,9}))?");

    public static HistoryPlace of(RoomMessage message) {
        return new HistoryPlace(message.position().orElseThrow(), message.index());
    }

    /**
     * Returns the place in a field, which has a cursor or a position.
     *
     * @param wholeIndex the index for a position without one
     */
    public static Optional<HistoryPlace> read(JsonMap params, String name, int wholeIndex) {
        return params.get(name).filter(value -> !value.equals(Json.NULL)).map(value -> {
            Matcher form = CURSOR.matcher(value instanceof Json.Text text ? text.value() : value.toString());
            if (!form.matches()) {
                throw GatewayException.invalidParams(
                        "the field " + name + " must be the cursor of a message, or a position");
            }
            return new HistoryPlace(
                    Long.parseLong(form.group(1)),
                    form.group(2) == null ? wholeIndex : Integer.parseInt(form.group(2)));
        });
    }

    public boolean isAfter(HistoryPlace other) {
        return position == other.position ? index > other.index : position > other.position;
    }

    @Override
    public String toString() {
        return position + "." + index;
    }
}
