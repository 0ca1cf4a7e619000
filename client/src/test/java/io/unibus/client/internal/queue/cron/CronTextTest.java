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
            0 0 9 * * 2                     | 0 0 9 * * 2                  | UTC
            0 9 ? * 2                       | 0 9 ? * 2                    | UTC
            0 0 9 ? * 0,6                   | 0 0 9 ? * 0,6                | UTC
            0 0 9 ? * 1-7                   | 0 0 9 ? * 1-7                | UTC
            0 0 9 ? * MON-FRI/2             | 0 0 9 ? * MON-FRI/2          | UTC
            0 0 9 ? * FRI-MON               | 0 0 9 ? * 5-6,0-1            | UTC
            0 9 * * * utc                   | 0 9 * * *                    | UTC
            CRON_TZ=europe/berlin 0 9 * * * | 0 9 * * *                    | Europe/Berlin
            CRON_TZ=UTC+5:30 @daily         | @daily                       | UTC+05:30
            TZ="Asia/Tokyo" @daily          | @daily                       | Asia/Tokyo
            """)
    void aTypedLineIsStoredInTheReleasedSyntax(String typed, String line, String zone) {
        assertThat(CronText.ofTyped(typed, ZoneId.of("UTC"))).isEqualTo(new CronText(line, zone));
        assertThat(CronLine.parse(line, zone).after(Instant.EPOCH)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 2 ? * 2               | 0 0 2 ? * MON                 | 0 0 2 ? * TUE
            0 0 9 ? * 1,7 UTC         | 0 0 9 ? * SUN,SAT UTC         | 0 0 9 ? * MON,SUN UTC
            TZ=Etc/UTC 0 0 9 ? * 2-06 | TZ=Etc/UTC 0 0 9 ? * MON-FRI  | TZ=Etc/UTC 0 0 9 ? * TUE-SAT
            0 0 9 ? * 2/2             | 0 0 9 ? * MON-SAT/2           | 0 0 9 ? * TUE/2
            0 0 9 ? * 6-2             | 0 0 9 ? * FRI-MON             | 0 0 9 ? * SAT-TUE
            """)
    void daysThatQuartzCountsOtherwiseAreRefusedWithBothMeanings(String typed, String ofQuartz, String ofSpring) {
        assertThatThrownBy(() -> CronText.ofTyped(typed, ZoneId.of("UTC")))
                .isInstanceOf(MalformedException.class)
                .hasMessageEndingWith("write '" + ofQuartz + "' for Quartz, or else '" + ofSpring + "'");
    }

    @ParameterizedTest
    @CsvSource({"0 0 9 ? * 2, 0 0 9 * * 2, 1970-01-06T09:00:00Z", "0 0 9 ? * MON, 0 0 9 ? * MON, 1970-01-05T09:00:00Z"})
    void aStoredLineKeepsItsTicksAndCanBeCopied(String stored, String copy, Instant first) {
        assertThat(CronText.ofTyped(CronText.unambiguous(stored), ZoneId.of("UTC")))
                .isEqualTo(new CronText(copy, "UTC"));
        assertThat(CronLine.parse(stored, "UTC").after(Instant.EPOCH)).contains(first);
        assertThat(CronLine.parse(copy, "UTC").after(Instant.EPOCH)).contains(first);
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 9 ? * 6#3, 6#3",
        "0 0 9 ? * 2 2030, five fields",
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
