package io.unibus.cli.room;

import io.unibus.cli.terminal.PrintableText;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.Subject;
import java.util.Locale;

/** The result of a command in one of many rooms. */
record RoomResult(RoomId room, Subject subject, Outcome outcome, String detail) {
    enum Outcome {
        CHANGED,

        /** A dry run would have changed it. */
        PLANNED,
        UNCHANGED,

        /** It is another's, was never accepted, or was deleted. */
        SKIPPED,

        /** It was verified here, but the node does not show it. */
        MISSING,
        FAILED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static RoomResult of(OwnedRoom room, Outcome outcome, String detail) {
        return new RoomResult(room.id(), room.subject(), outcome, detail);
    }

    String line() {
        return PrintableText.of("%-9s  %s: %s".formatted(outcome, subject, detail));
    }

    void writeFields(JsonWriter json) {
        json.field("room_id", room.value());
        json.field("subject", subject.value());
        json.field("outcome", outcome.toString());
        json.field("detail", detail);
    }
}
