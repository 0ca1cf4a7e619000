package io.unibus.client.internal.queue.cron;

import io.unibus.protocol.MalformedException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** The dates and times of day that a cron line selects, without regard to a time zone. */
final class CronCalendar {
    private static final Map<String, String> SHORTHANDS = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");

    private final BitSet seconds;
    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet days;
    private final BitSet months;
    private final BitSet weekdays;
    private final boolean needsBothDayFields;
    private final boolean interval;

    private CronCalendar(List<String> fields) {
        String day = fields.get(3).equals("?") ? "*" : fields.get(3);
        String weekday = fields.get(5).equals("?") ? "*" : fields.get(5);
        seconds = CronColumn.SECOND.parse(fields.get(0));
        minutes = CronColumn.MINUTE.parse(fields.get(1));
        hours = CronColumn.HOUR.parse(fields.get(2));
        days = CronColumn.DAY_OF_MONTH.parse(day);
        months = CronColumn.MONTH.parse(fields.get(4));
        weekdays = CronColumn.DAY_OF_WEEK.parse(weekday);
        needsBothDayFields = day.startsWith("*") || weekday.startsWith("*"); // as in a crontab
        interval = hours.cardinality() == 24
                || minutes.cardinality() == 60
                || fields.get(1).contains("/");
    }

    static CronCalendar parse(String line) {
        String expanded = SHORTHANDS.getOrDefault(line.strip().toLowerCase(Locale.ROOT), line.strip());
        List<String> fields = new ArrayList<>(List.of(expanded.split("\\s+", -1)));
        if (fields.size() == 5) {
            fields.add(0, "0");
        }
        if (fields.size() != 6) {
            throw new MalformedException(
                    "cron line",
                    "give five fields (minute, hour, day of month, month, day of week), or six with the second first,"
                            + " or one of " + String.join(", ", new TreeSet<>(SHORTHANDS.keySet())));
        }
        return new CronCalendar(fields);
    }

    /** Returns whether the line means every hour or every few minutes, rather than fixed times of day. */
    boolean isInterval() {
        return interval;
    }

    /** Returns the first selected time from a whole second on, up to the end of a year. */
    Optional<LocalDateTime> firstFrom(LocalDateTime start, int lastYear) {
        LocalDateTime time = start;
        while (time.getYear() <= lastYear) {
            if (!selects(time.toLocalDate())) {
                time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
            } else if (!hours.get(time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!minutes.get(time.getMinute())) {
                time = time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
            } else if (!seconds.get(time.getSecond())) {
                time = time.plusSeconds(1);
            } else {
                return Optional.of(time);
            }
        }
        return Optional.empty();
    }

    private boolean selects(LocalDate date) {
        boolean day = days.get(date.getDayOfMonth());
        boolean weekday = weekdays.get(date.getDayOfWeek().getValue() % 7);
        return months.get(date.getMonthValue()) && (needsBothDayFields ? day && weekday : day || weekday);
    }
}
