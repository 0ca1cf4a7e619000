package io.unibus.client.internal.queue.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MalformedException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CronTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0  9 * * sun-Fri                | 0  9 * * sun-Fri             | UTC
            0 9 * Sept Monday-thursday      | 0 9 * SEP MON-THU            | UTC
            0 22-6 * * FRI-MON              | 0 22-23,0-6 * * 5-6,0-1      | UTC
            0 0 21-6/2 * DEC-FEB *          | 0 0 21-23/2,1-6/2 * 12,1-2 * | UTC
            0 9 * * * utc                   | 0 9 * * *                    | UTC
            CRON_TZ=europe/berlin 0 9 * * * | 0 9 * * *                    | Europe/Berlin
            TZ="Asia/Tokyo" @daily          | @daily                       | Asia/Tokyo
            """)
    void aTypedLineIsStoredInTheReleasedSyntax(String typed, String line, String zone) {
        assertThat(CronText.ofTyped(typed, ZoneId.of("UTC"))).isEqualTo(new CronText(line, zone));
        assertThat(CronLine.parse(line, zone).after(Instant.EPOCH)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "CRON_TZ=UTC @daily, give only one",
        "CRON_TZ=Berlin @daily, Europe/Berlin?",
        "0 0 * * Monsoon, Monsoon",
        "0 0 28-3/2 * *, 28-3/2",
        "0 22-6/0 * * *, 22-6/0",
        "TZ=Asia/Tokyo, five fields"
    })
    void aRefusalNamesWhatWasTyped(String typed, String cause) {
        assertThatThrownBy(() -> CronLine.parse(
                        CronText.ofTyped(typed, ZoneId.of("Asia/Tokyo")).line(), "UTC"))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(cause);
    }
}
