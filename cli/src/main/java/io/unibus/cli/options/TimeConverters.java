package io.unibus.cli.options;

import io.unibus.client.call.ServiceOffer.StartRate;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalAccessor;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the arguments that say when and how often jobs run. */
public final class TimeConverters {
    private TimeConverters() {}

    public static final class ToDuration implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return text.matches("\\d{1,9}ms")
                    ? Duration.ofMillis(Long.parseLong(text.replace("ms", "")))
                    : ArgumentConverters.parseAge(text, "a whole number with one unit, like 500ms, 30s, 90m, 1h or 7d");
        }
    }

    public static final class ToRate implements ITypeConverter<StartRate> {
        private static final Pattern FORM = Pattern.compile("(\\d{1,9})/(\\d{0,9})(ms|[smhd])");

        @Override
        public StartRate convert(String text) {
            Matcher rate = FORM.matcher(text);
            if (!rate.matches()) {
                throw new TypeConversionException("it must be like 10/s or 500/15m, not '" + text + "'");
            }
            Duration period = new ToDuration().convert((rate.group(2).isEmpty() ? "1" : rate.group(2)) + rate.group(3));
            return ArgumentConverters.convertOrRefuse(() -> new StartRate(Integer.parseInt(rate.group(1)), period));
        }
    }

    public static final class ToZone implements ITypeConverter<ZoneId> {
        @Override
        public ZoneId convert(String text) {
            try {
                return ZoneId.of(text);
            } catch (DateTimeException e) {
                String city = "/"
                        + text.substring(text.lastIndexOf('/') + 1)
                                .replace(' ', '_')
                                .toLowerCase(Locale.ROOT);
                String advice = ZoneId.getAvailableZoneIds().stream()
                        .filter(zone -> ("/" + zone).toLowerCase(Locale.ROOT).endsWith(city))
                        .min(Comparator.comparing(String::length))
                        .map(zone -> "; did you mean " + zone + "?")
                        .orElse(": use a name like Europe/Berlin or UTC");
                throw new TypeConversionException("there is no time zone '" + text + "'" + advice);
            }
        }
    }

    /** Reads a time of ISO 8601. Without an offset, it is a time of this machine's zone. */
    public static final class ToInstant implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return parseTime(text, ZoneId.systemDefault());
        }
    }

    static Instant parseTime(String text, ZoneId localZone) {
        try {
            TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                    text.replaceFirst(" ", "T"), ZonedDateTime::from, LocalDateTime::from);
            return time instanceof LocalDateTime local ? inZone(local, localZone) : Instant.from(time);
        } catch (DateTimeParseException e) {
            throw new TypeConversionException(
                    e.getCause() == null
                            ? "it must be a date and a time, like 2030-01-31T09:00 or 2030-01-31T09:00+01:00, not '"
                                    + text + "'"
                            : "there is no time '" + text + "': " + e.getCause().getMessage());
        }
    }

    private static Instant inZone(LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new TypeConversionException("the clocks of " + zone + (offsets.isEmpty() ? " skip " : " repeat ")
                    + time + ": add an offset, like " + time + zone.getRules().getOffset(time));
        }
        return time.toInstant(offsets.get(0));
    }
}
