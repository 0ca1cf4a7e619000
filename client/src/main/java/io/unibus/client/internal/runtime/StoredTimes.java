package io.unibus.client.internal.runtime;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the times at which the server has stored messages. Java's parser costs a young process half as much as the check of a
 * signature, so it reads each second only once. Thread-safe.
 */
public final class StoredTimes {
    private static final int SECOND_LENGTH = "2026-01-01T00:00:00".length();
    private static final Pattern FRACTION = Pattern.compile("\\.([0-9]{3})[0-9]{0,6}Z");

    private record Second(String text, long epochSecond) {}

    private volatile Second last = new Second("1970-01-01T00:00:00", 0);

    /** Returns a time in whole milliseconds; empty if it is missing or malformed. */
    public Optional<Instant> parse(@Nullable String text) {
        if (text == null || text.length() < SECOND_LENGTH) {
            return Optional.empty();
        }
        try {
            Matcher fraction = FRACTION.matcher(text).region(SECOND_LENGTH, text.length());
            long millis = fraction.matches()
                    ? secondOf(text) * 1_000 + Integer.parseInt(fraction.group(1))
                    : Instant.parse(text).toEpochMilli();
            return Optional.of(Instant.ofEpochMilli(millis));
        } catch (DateTimeParseException | ArithmeticException e) {
            return Optional.empty();
        }
    }

    private long secondOf(String text) {
        Second known = last;
        if (!text.startsWith(known.text())) {
            known = new Second(
                    text.substring(0, SECOND_LENGTH), Instant.parse(text).getEpochSecond());
            last = known;
        }
        return known.epochSecond();
    }
}
