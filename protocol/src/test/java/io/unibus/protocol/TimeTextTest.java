package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeTextTest {
    @Test
    void randomTimesHaveTheTextThatJavaGivesThem() {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("TimeTextTest: seed " + seed);
        Random random = new Random(seed);
        long last = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();
        for (int i = 0; i < 5_000; i++) {
            Instant time = Instant.ofEpochMilli(random.nextLong(last));

            assertThat(TimeText.format(time)).isEqualTo(time.toString());
            assertThat(TimeText.parse(time.toString())).isEqualTo(time);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1970-01-01T00:00:00.001Z",
                "1969-12-31T23:59:59.999Z",
                "0000-01-01T00:00:00.010Z",
                "9999-12-31T23:59:59.999Z",
                "2028-02-29T10:20:30.400Z",
                "2026-11-21T08:50:00Z",
                "2026-11-21T08:50:00.000Z",
                "2026-11-21T08:50:00.123456789Z",
                "2026-11-21T08:50:00.123+01:00",
                "2026-11-21t08:50:00.123z",
                "2026-11-21T24:00:00.000Z",
                "2016-12-31T23:59:60.500Z"
            })
    void limitsAndRareFormsAreAsInJava(String text) {
        Instant time = Instant.parse(text);

        assertThat(TimeText.parse(text)).isEqualTo(time);
        assertThat(TimeText.format(time)).isEqualTo(time.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2026-02-29T08:50:00.123Z",
                "2026-13-21T08:50:00.123Z",
                "2026-11-21T25:50:00.123Z",
                "2026-11-21T08:50:61.123Z",
                "2026-11-21T08:+5:00.123Z",
                "2026-11-21 08:50:00.123Z",
                "2026-11-21T08:50:00.12\u0663Z",
                "+10000-01-01T00:00:00.001Z"
            })
    void otherTextIsRefused(String text) {
        assertThatThrownBy(() -> TimeText.parse(text)).isInstanceOf(DateTimeException.class);
    }
}
