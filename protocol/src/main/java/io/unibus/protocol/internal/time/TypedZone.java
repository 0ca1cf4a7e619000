package io.unibus.protocol.internal.time;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.Locale;

/** Parses a time zone as people type it. */
public final class TypedZone {
    private TypedZone() {}

    /**
     * Parses an offset such as {@code UTC+5:30}, or the name of a zone in any case. Its id is one that {@link ZoneId#of} takes.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static ZoneId parse(String text) {
        String name = text.strip();
        try {
            return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                    .filter(name::equalsIgnoreCase)
                    .findAny()
                    .orElse(name.toUpperCase(Locale.ROOT).replaceFirst("(?<=[+-])(?=\\d:)", "0")));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("there is no time zone '%.100s'".formatted(name) + advice(name), e);
        }
    }

    private static String advice(String name) {
        String city =
                name.substring(name.lastIndexOf('/') + 1).replace(' ', '_').toLowerCase(Locale.ROOT);
        return ZoneId.getAvailableZoneIds().stream()
                .filter(zone -> ("/" + zone).toLowerCase(Locale.ROOT).endsWith("/" + city))
                .min(Comparator.comparing(String::length))
                .map(zone -> "; did you mean " + zone + "?")
                .orElse(": use a name like Europe/Berlin or UTC");
    }
}
