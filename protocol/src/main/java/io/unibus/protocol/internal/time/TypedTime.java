package io.unibus.protocol.internal.time;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Optional;

/** Parses a date with a time of day as people type it, and as programs such as {@code date} and {@code git} print it. */
public final class TypedTime {
    private TypedTime() {}

    /**
     * Parses a time of ISO 8601. It may have spaces between its parts, an offset without a colon, or a final {@code UTC}.
     *
     * @param localZone the zone of a time without an offset; empty to refuse such a time
     * @throws IllegalArgumentException unless the text means exactly one instant
     */
    public static Instant parse(String text, Optional<ZoneId> localZone) {
        try {
            TemporalAccessor time =
                    DateTimeFormatter.ISO_DATE_TIME.parseBest(toIso(text), ZonedDateTime::from, LocalDateTime::from);
            if (time instanceof LocalDateTime local) {
                return inZone(
                        local,
                        localZone.orElseThrow(
                                () -> new IllegalArgumentException("it needs an offset, like +01:00 or UTC")));
            }
            return Instant.from(time);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    e.getCause() == null
                            ? "it must be a date and a time, like 2030-01-31T09:00 or 2030-01-31T09:00+01:00, not '"
                                    + text + "'"
                            : "there is no time '" + text + "': " + e.getCause().getMessage(),
                    e);
        }
    }

    private static String toIso(String text) {
        return text.strip()
                .replaceFirst("^([\\d+-]+)\\h+", "$1T")
                .replaceFirst("T(\\d:)", "T0$1")
                .replaceFirst("(?i)\\h?(UTC|GMT|Z)$", "Z")
                .replaceFirst("(:[\\d.]+\\h?[+-]\\d\\d)$", "$1:00")
                .replaceFirst("\\h?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
    }

    private static Instant inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new IllegalArgumentException("the clocks of " + zone + (offsets.isEmpty() ? " skip " : " repeat ")
                    + time + ": add an offset, like " + time + zone.getRules().getOffset(time));
        }
        return time.toInstant(offsets.get(0));
    }
}
