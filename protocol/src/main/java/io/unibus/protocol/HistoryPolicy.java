package io.unibus.protocol;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The limits of a room's history, the messages that the bus stores.
 *
 * @param maxAge for how long a message is kept: whole seconds, from one minute to 3,650 days
 * @param maxBytes how many bytes are kept, from 1 MiB to 1 TiB; beyond that the oldest messages are deleted
 */
public record HistoryPolicy(Duration maxAge, long maxBytes) {
    /** The minimum of {@code maxBytes}. */
    public static final long LEAST_BYTES = 1L << 20;

    private static final long MAX_BYTES = 1L << 40;
    private static final Duration LEAST_AGE = Duration.ofMinutes(1);
    private static final Duration MAX_AGE = Duration.ofDays(3650);

    private static final Pattern AGE_FORM = Pattern.compile("([0-9]{1,9})([smhd])");
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    /** @throws MalformedException when a component is out of its range */
    public HistoryPolicy {
        if (maxAge.compareTo(LEAST_AGE) < 0
                || maxAge.compareTo(MAX_AGE) > 0
                || !maxAge.equals(maxAge.truncatedTo(ChronoUnit.SECONDS))) {
            throw new MalformedException("history", "max_age must be whole seconds, from 1m to 3650d");
        }
        if (maxBytes < LEAST_BYTES || maxBytes > MAX_BYTES) {
            throw new MalformedException(
                    "history", "max_bytes must be from " + LEAST_BYTES + " (1 MiB) to " + MAX_BYTES + " (1 TiB)");
        }
    }

    /**
     * Parses an age: a whole number and its unit, {@code s} seconds, {@code m} minutes, {@code h} hours or {@code d}
     * days of 24 hours, as in {@code 45s}, {@code 30m}, {@code 168h}, {@code 7d}. The form of ISO 8601, such
     * as {@code PT5M}, is taken too.
     *
     * @throws MalformedException when it has another form; its range is checked by the constructor
     */
    public static Duration parseAge(String text) {
        Matcher form = AGE_FORM.matcher(text);
        if (!form.matches()) {
            try {
                return Duration.parse(text);
            } catch (DateTimeParseException e) {
                throw new MalformedException(
                        "history", "max_age must be a whole number and s, m, h or d, like 45s, 30m, 168h or 7d");
            }
        }
        long unit = switch (form.group(2)) {
            case "s" -> 1;
            case "m" -> MINUTE;
            case "h" -> HOUR;
            default -> DAY;
        };
        return Duration.ofSeconds(Long.parseLong(form.group(1)) * unit);
    }

    /**
     * Returns the canonical text of the age: in whole hours if possible, otherwise in whole minutes, otherwise in
     * seconds.
     */
    public String ageText() {
        long seconds = maxAge.toSeconds();
        if (seconds % HOUR == 0) {
            return seconds / HOUR + "h";
        }
        return seconds % MINUTE == 0 ? seconds / MINUTE + "m" : seconds + "s";
    }

    static HistoryPolicy fromJson(JsonObject json) {
        HistoryPolicy policy =
                new HistoryPolicy(parseAge(json.requiredString("max_age")), json.requiredLong("max_bytes"));
        json.refuseUnknownFields();
        return policy;
    }

    void writeFields(JsonWriter json) {
        json.field("max_age", ageText());
        json.field("max_bytes", maxBytes);
    }
}
