package io.unibus.cli.options;

import io.unibus.cli.value.TypedDuration;
import io.unibus.client.call.ServiceOffer.StartRate;
import io.unibus.protocol.internal.time.TypedTime;
import io.unibus.protocol.internal.time.TypedZone;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.Optional;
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
            return ArgumentConverters.parseDuration(text, "a time like 500ms, 30s, 1h30m or 7d");
        }
    }

    public static final class ToRate implements ITypeConverter<StartRate> {
        private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\h*/\\h*([\\d.Pp]*)(.+)");

        @Override
        public StartRate convert(String text) {
            Matcher rate = FORM.matcher(text.strip());
            return ArgumentConverters.convertOrRefuse(() -> rate.matches() ? rateOf(rate) : Optional.<StartRate>empty())
                    .orElseThrow(
                            () -> new TypeConversionException("it must be like 10/s or 500/15m, not '" + text + "'"));
        }

        private static Optional<StartRate> rateOf(Matcher rate) {
            return TypedDuration.parse((rate.group(2).isEmpty() ? "1" : rate.group(2)) + rate.group(3))
                    .map(period -> new StartRate(Integer.parseInt(rate.group(1)), period));
        }
    }

    public static final class ToZone implements ITypeConverter<ZoneId> {
        @Override
        public ZoneId convert(String text) {
            return ArgumentConverters.convertOrRefuse(() -> TypedZone.parse(text));
        }
    }

    /** Reads a time of ISO 8601. Without an offset, it is a time of this machine's zone. */
    public static final class ToInstant implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return parseTime(text, ZoneId.systemDefault());
        }
    }

    /** Reads an age like {@code 2d}, a date, or a time like {@link ToInstant}. */
    public static final class ToPastInstant implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            return parsePast(text, Clock.system(ZoneId.systemDefault()));
        }
    }

    static Instant parsePast(String text, Clock clock) {
        if (text.contains(":")) {
            return parseTime(text, clock.getZone());
        }
        try {
            return LocalDate.parse(text.strip()).atStartOfDay(clock.getZone()).toInstant();
        } catch (DateTimeParseException e) {
            String expected = "an age like 30m or 2d, a date like 2030-01-31, or a time like 2030-01-31T09:00";
            return clock.instant().minus(ArgumentConverters.parseDuration(text, expected));
        }
    }

    static Instant parseTime(String text, ZoneId localZone) {
        return ArgumentConverters.convertOrRefuse(() -> TypedTime.parse(text, Optional.of(localZone)));
    }
}
