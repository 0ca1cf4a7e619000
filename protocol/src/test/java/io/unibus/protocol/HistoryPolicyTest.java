package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HistoryPolicyTest {
    private static final long MEBIBYTE = 1L << 20;

    @ParameterizedTest
    @CsvSource({
        "7d,168h",
        "168h,168h",
        "90m,90m",
        "120m,2h",
        "3600s,1h",
        "61s,61s",
        "60s,1m",
        "007d,168h",
        "PT5M,5m",
        "P7DT1H,169h"
    })
    void ageHasOneWrittenForm(String read, String written) {
        HistoryPolicy policy = new HistoryPolicy(HistoryPolicy.parseAge(read), MEBIBYTE);
        assertThat(policy.ageText()).isEqualTo(written);
        assertThat(HistoryPolicy.parseAge(written)).isEqualTo(policy.maxAge());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7", "d", "7D", "P1M", "-1h", "1.5h", "1h30m", " 1h", "9999999999s", "\u0661h"})
    void ageOfAnotherFormIsRefused(String text) {
        assertThatThrownBy(() -> HistoryPolicy.parseAge(text))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("168h");
    }

    @Test
    void boundsAreOneMinuteToTenYearsAndOneMebibyteToOneTebibyte() {
        new HistoryPolicy(Duration.ofMinutes(1), MEBIBYTE);
        new HistoryPolicy(Duration.ofDays(3650), 1L << 40);
        assertRefused(Duration.ofSeconds(59), MEBIBYTE);
        assertRefused(Duration.ofDays(3650).plusSeconds(1), MEBIBYTE);
        assertRefused(Duration.ofMillis(90_500), MEBIBYTE);
        assertRefused(Duration.ofHours(1), MEBIBYTE - 1);
        assertRefused(Duration.ofHours(1), (1L << 40) + 1);
        assertRefused(HistoryPolicy.parseAge("-PT5M"), MEBIBYTE);
        assertRefused(HistoryPolicy.parseAge("999999999d"), MEBIBYTE);
    }

    private static void assertRefused(Duration maxAge, long maxBytes) {
        assertThatThrownBy(() -> new HistoryPolicy(maxAge, maxBytes)).isInstanceOf(MalformedException.class);
    }
}
