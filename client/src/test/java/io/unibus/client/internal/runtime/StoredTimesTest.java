package io.unibus.client.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoredTimesTest {
    private final StoredTimes times = new StoredTimes();

    @Test
    void timesOfTheSameAndOfAnotherSecondAreCutToMilliseconds() {
        for (String end : List.of("05.123456789Z", "05.0079Z", "05.5Z", "05Z", "05.123+01:00", "06.999Z", "05.001Z")) {
            String text = "2026-01-02T03:04:" + end;
            assertThat(times.parse(text)).contains(Instant.parse(text).truncatedTo(ChronoUnit.MILLIS));
        }
    }

    @Test
    void malformedTimesAreEmptyAlsoInAKnownSecond() {
        assertThat(times.parse("2026-01-02T03:04:05.123Z")).isPresent();
        assertThat(times.parse(null)).isEmpty();
        assertThat(List.of("", "2026-01-02T03:04:05.12xZ", "2026-13-02T03:04:05.123Z", "+999999999-01-02T03:04:05Z"))
                .allMatch(text -> times.parse(text).isEmpty());
    }
}
