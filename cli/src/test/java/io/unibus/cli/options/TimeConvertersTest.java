package io.unibus.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.ServiceOffer.StartRate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeConvertersTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final Clock NOON = Clock.fixed(Instant.parse("2030-02-02T12:00:00Z"), BERLIN);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T09:00",
                "2030-01-31 09:00:00",
                "2030-01-31T08:00Z",
                "2030-01-31T09:00+0100",
                "2030-01-31 03:00:00 -0500",
                "2030-01-31 10:00:00.0+02",
                "2030-01-31 8:00 UTC",
                "2030-01-31T08:00 utc\r",
                "2030-01-31T09:00+01:00[Europe/Berlin]",
                "2030-01-31T03:00:00-05:00"
            })
    void timeIsLocalUnlessItHasAnOffset(String text) {
        assertThat(TimeConverters.parseTime(text, BERLIN)).isEqualTo("2030-01-31T08:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({
        "2030-03-31T02:30, skip",
        "2030-10-27T02:30, repeat",
        "2030-01-31T25:00, HourOfDay",
        "2030-01-31 09:00 CST, a date and a time",
        "2030-01-31T09:00+0100 UTC, a date and a time",
        "2030-01-31, a date and a time"
    })
    void refusedTimeNamesItsCause(String text, String cause) {
        assertThatThrownBy(() -> TimeConverters.parseTime(text, BERLIN)).hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "10/s, 10, PT1S",
        "100/min, 100, PT1M",
        "5 / 1h30m, 5, PT90M",
        "500/15m, 500, PT15M",
        "10/PT5M, 10, PT5M",
        "1/250ms, 1, PT0.25S"
    })
    void rateHasStartsAndAPeriod(String text, int starts, Duration period) {
        assertThat(new TimeConverters.ToRate().convert(text)).isEqualTo(new StartRate(starts, period));
    }

    @ParameterizedTest
    @CsvSource({
        "1h30m, PT90M",
        "5min, PT5M",
        "1w, P7D",
        "1.5H, PT90M",
        "2 days 1 hour, PT49H",
        "PT5M, PT5M",
        "P1DT1H30M, PT25H30M",
        "pt0.5s, PT0.5S",
        "P2W, P14D",
        "0s, PT0S",
        "1s5ms, PT1.005S"
    })
    void durationIsTheSumOfItsParts(String text, Duration expected) {
        assertThat(new TimeConverters.ToDuration().convert(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1M, months",
        "1y, years",
        "P5M, months",
        "P1Y2D, years",
        "P, like",
        "P1DT, like",
        "P1H, like",
        "PT-5M, like",
        "0.5ms, milliseconds",
        "1h30, like",
        "1m1h, like",
        "-1s, like",
        "'', like"
    })
    void refusedDurationNamesItsCause(String text, String cause) {
        assertThatThrownBy(() -> new TimeConverters.ToDuration().convert(text)).hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "utc, UTC",
        "europe/berlin, Europe/Berlin",
        "+0100, +01:00",
        "UTC+5:30, UTC+05:30",
        "gmt-3:30, GMT-03:30",
        "+5:45, +05:45"
    })
    void zoneGetsItsCanonicalName(String text, String id) {
        assertThat(new TimeConverters.ToZone().convert(text).getId()).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({
        "2d, 2030-01-31T12:00:00Z",
        "1h30m, 2030-02-02T10:30:00Z",
        "2030-01-31, 2030-01-30T23:00:00Z",
        "2030-01-31T09:00, 2030-01-31T08:00:00Z"
    })
    void pastIsAnAgeADateOrATime(String text, String time) {
        assertThat(TimeConverters.parsePast(text, NOON)).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "yesterday", "2030-02-30", "-2d"})
    void refusedPastNamesItsForms(String text) {
        assertThatThrownBy(() -> TimeConverters.parsePast(text, NOON)).hasMessageContaining("an age like 30m or 2d");
    }
}
