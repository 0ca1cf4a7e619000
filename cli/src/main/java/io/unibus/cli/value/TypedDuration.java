package io.unibus.cli.value;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration as people type it, such as {@code 90s}, {@code 1h30m}, {@code 5 min} or {@code PT5M}. */
public final class TypedDuration {
    private static final Pattern PART = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)\\h*([a-z]+)\\h*");
    private static final Pattern CALENDAR_UNIT =
            Pattern.compile("[\\d.]+\\h*(M|(?i:mo|months?|y|years?))|(?i:P[\\d.]+[YM].*)");
    /** The form of ISO 8601, which is the other one once its P and T are gone. */
    private static final Pattern ISO = Pattern.compile("p((?:[\\d.]+[wd]){0,2})(?:t((?:[\\d.]+[hms]){1,3}))?");

    private TypedDuration() {}

    /**
     * Parses numbers with falling units. Returns empty for a text of another form, so that the caller can say what it takes.
     *
     * @throws IllegalArgumentException for months, years and fractions of a millisecond
     */
    public static Optional<Duration> parse(String text) {
        if (CALENDAR_UNIT.matcher(text.strip()).matches()) {
            throw new IllegalArgumentException(
                    "months and years have no fixed length: write d for days, or m for minutes");
        }
        String lower = text.strip().toLowerCase(Locale.ROOT);
        Matcher iso = ISO.matcher(lower);
        Matcher part = PART.matcher(iso.matches() ? iso.replaceFirst("$1$2") : lower);
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        do {
            long unit = part.lookingAt() ? millisOf(part.group(2)) : 0;
            if (unit == 0 || unit >= previousUnit) {
                return Optional.empty();
            }
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            part.region(part.end(), part.regionEnd());
        } while (part.regionStart() < part.regionEnd());
        if (millis.stripTrailingZeros().scale() > 0) {
            throw new IllegalArgumentException("it must be a whole number of milliseconds");
        }
        return Optional.of(Duration.ofMillis(millis.longValueExact()));
    }

    /** Returns the length of a unit, or 0 if there is no such unit. */
    private static long millisOf(String unit) {
        return switch (unit) {
            case "ms", "msec", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> 0;
        };
    }
}
