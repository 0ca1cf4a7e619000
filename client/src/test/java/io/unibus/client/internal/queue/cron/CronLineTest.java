package io.unibus.client.internal.queue.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MalformedException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronLineTest {
    /** The search starts on Thursday, 1 January 2026, at midnight. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            * * * * *               | 2026-01-01T00:01Z 2026-01-01T00:02Z
            */20 * * * * *          | 2026-01-01T00:00:20Z 2026-01-01T00:00:40Z 2026-01-01T00:01Z
            5/30 * * * *            | 2026-01-01T00:05Z 2026-01-01T00:35Z 2026-01-01T01:05Z
            */60 */1 * * *          | 2026-01-01T01:00Z 2026-01-01T02:00Z
            10-30/20,45 08 * * *    | 2026-01-01T08:10Z 2026-01-01T08:30Z 2026-01-01T08:45Z 2026-01-02T08:10Z
            0 9 * * mon-FRI         | 2026-01-01T09:00Z 2026-01-02T09:00Z 2026-01-05T09:00Z
            0 0 * * SAT-SUN         | 2026-01-03T00:00Z 2026-01-04T00:00Z 2026-01-10T00:00Z
            0 0 * * SUN-MON         | 2026-01-04T00:00Z 2026-01-05T00:00Z 2026-01-11T00:00Z
            0 0 * * MON-WED/2       | 2026-01-05T00:00Z 2026-01-07T00:00Z 2026-01-12T00:00Z
            0 0 * * 7               | 2026-01-04T00:00Z 2026-01-11T00:00Z
            0 0 0 ? JUL WED         | 2026-07-01T00:00Z 2026-07-08T00:00Z
            0 0 1 JUN-JUL *         | 2026-06-01T00:00Z 2026-07-01T00:00Z 2027-06-01T00:00Z
            0 0 1 */3 *             | 2026-04-01T00:00Z 2026-07-01T00:00Z
            0 0 3 * MON             | 2026-01-03T00:00Z 2026-01-05T00:00Z
            0 0 */2 * MON           | 2026-01-05T00:00Z 2026-01-19T00:00Z
            0 0 31 * *              | 2026-01-31T00:00Z 2026-03-31T00:00Z
            0 0 29 2 */7            | 2032-02-29T00:00Z 2060-02-29T00:00Z 2088-02-29T00:00Z 2128-02-29T00:00Z
            @hourly                 | 2026-01-01T01:00Z
            @daily                  | 2026-01-02T00:00Z
            @weekly                 | 2026-01-04T00:00Z
            @monthly                | 2026-02-01T00:00Z
            @YEARLY                 | 2027-01-01T00:00Z
            """)
    void aLineTicksAsInACrontab(String line, String ticks) {
        assertTicks(CronLine.parse(line, "UTC"), "2026-01-01T00:00Z " + ticks);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30 2 * * *     | Europe/Madrid       | 2026-03-28T02:30+01:00 2026-03-29T03:00+02:00 2026-03-30T02:30+02:00
            30 2 * * *     | Europe/Madrid       | 2026-03-29T01:59:59.999+01:00 2026-03-29T03:00+02:00
            0,30 2,3 * * * | Europe/Madrid       | 2026-03-29T01:00+01:00 2026-03-29T03:00+02:00 2026-03-29T03:30+02:00
            30 2 * * *     | Europe/Madrid       | 2026-10-24T02:30+02:00 2026-10-25T02:30+02:00 2026-10-26T02:30+01:00
            30 2 * * *     | Europe/Madrid       | 2026-10-25T02:10+01:00 2026-10-26T02:30+01:00
            @daily         | America/Sao_Paulo   | 2018-11-03T00:00-03:00 2018-11-04T01:00-02:00 2018-11-05T00:00-02:00
            15 2 * * *     | Australia/Lord_Howe | 2026-10-03T02:15+10:30 2026-10-04T02:30+11:00 2026-10-05T02:15+11:00
            """)
    void aFixedTimeTicksOnceWhenTheClocksChange(String line, String zone, String times) {
        assertTicks(CronLine.parse(line, zone), times);
    }

    @ParameterizedTest
    @CsvSource({"*/15 * * * *, 15", "7-59/20 * * * *, 20", "30 * * * *, 60"})
    void anIntervalFollowsRealTimeForAWholeYear(String text, int minutes) {
        CronLine line = CronLine.parse(text, "America/New_York");
        Instant tick = line.after(Instant.parse("2026-01-01T00:00:00Z")).orElseThrow();
        for (int passed = 0; passed < 365 * 24 * 60; passed += minutes) {
            Instant next = tick.plus(Duration.ofMinutes(minutes));
            assertThat(line.after(tick)).contains(next);
            tick = next;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                  | five fields
            * * * *             | five fields
            * * * * * * 2030    | five fields
            @reboot             | @daily
            60 * * * * *        | its second '60'
            */0 * * * *         | its minute '*/0'
            */90 * * * *        | its minute '*/90'
            1, * * * *          | its minute '1,'
            1-2-3 * * * *       | its minute '1-2-3'
            99999999999 * * * * | its minute
            0 24 * * *          | its hour '24'
            0 22-2 * * *        | its hour '22-2'
            0 MON * * *         | its hour 'MON'
            0 0 0 * *           | its day of month '0'
            0 0 L * *           | its day of month 'L'
            0 0 1 ALL *         | its month 'ALL'
            0 0 * * 8           | its day of week '8'
            0 0 * * 1#2         | its day of week '1#2'
            0 0 30 2 *          | never ticks
            * * 31 4,6 *        | never ticks
            """)
    void aRefusalNamesItsCause(String line, String cause) {
        assertThatThrownBy(() -> CronLine.parse(line, "Europe/Madrid"))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void anUnknownZoneIsRefused() {
        assertThatThrownBy(() -> CronLine.parse("@daily", "Europe/Atlantis"))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("'Europe/Atlantis' is unknown");
    }

    @Test
    void theSearchEndsWhenNoTickIsLeft() {
        assertThat(CronLine.parse("@daily", "UTC").after(Instant.MAX)).isEmpty();
        CronLine alwaysInTheGap = CronLine.parse("*/5 2 25-31 3 */7", "Europe/Madrid");
        assertThat(alwaysInTheGap.after(Instant.parse("2026-01-01T00:00:00Z"))).isEmpty();
    }

    /** Asserts that each time is the tick after the time before it. */
    private static void assertTicks(CronLine line, String text) {
        List<Instant> times = Stream.of(text.split(" ", -1))
                .map(time -> OffsetDateTime.parse(time).toInstant())
                .toList();
        for (int i = 1; i < times.size(); i++) {
            assertThat(line.after(times.get(i - 1))).contains(times.get(i));
        }
    }
}
