package io.unibus.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.call.ServiceOffer.StartRate;
import java.time.Duration;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeConvertersTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @ValueSource(
            strings = {"2030-01-31T09:00", "2030-01-31 09:00:00", "2030-01-31T08:00Z", "2030-01-31T03:00:00-05:00"})
    void timeIsLocalUnlessItHasAnOffset(String text) {
        assertThat(TimeConverters.parseTime(text, BERLIN)).isEqualTo("2030-01-31T08:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({
        "2030-03-31T02:30, skip",
        "2030-10-27T02:30, repeat",
        "2030-01-31T25:00, HourOfDay",
        "2030-01-31, a date and a time"
    })
    void refusedTimeNamesItsCause(String text, String cause) {
        assertThatThrownBy(() -> TimeConverters.parseTime(text, BERLIN)).hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({"10/s, 10, PT1S", "500/15m, 500, PT15M", "1/250ms, 1, PT0.25S"})
    void rateHasStartsAndAPeriod(String text, int starts, Duration period) {
        assertThat(new TimeConverters.ToRate().convert(text)).isEqualTo(new StartRate(starts, period));
    }
}
