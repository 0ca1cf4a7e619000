package io.unibus.client.internal.queue.cron;

import io.unibus.protocol.MalformedException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;

/**
 * A cron line in a time zone. It is immutable.
 *
 * <p>When the clocks change, a fixed time of day that is skipped ticks once at the end of the gap, and one that is
 * repeated ticks only the first time. A line for every hour or every few minutes follows real time.
 *
 * <p>Workers of all releases must agree on the ticks, and cron-utils 9.2.1 gives other ones. Over a year in Berlin, it loses the tick of
 * {@code 30 2 * * *} when summer time begins. For midnight on odd days that are Mondays, with a step of 2 after the star of the day, it
 * ticks 211 times instead of 27.
 */
public final class CronLine {
    /** The longest wait for a date: 29 February falls on a given weekday at least once in 40 years. */
    private static final int YEARS_SEARCHED = 41;

    private static final Instant END = Instant.parse("9999-01-01T00:00:00Z");

    private final CronCalendar calendar;
    private final ZoneId zone;

    private CronLine(CronCalendar calendar, ZoneId zone) {
        this.calendar = calendar;
        this.zone = zone;
    }

    /**
     * Parses the five fields of a crontab, or six with the second first, or a shorthand such as {@code @daily}.
     *
     * @throws MalformedException when a field is not valid, the zone is unknown, or the line never ticks
     */
    public static CronLine parse(String line, String zoneId) {
        CronLine parsed = new CronLine(CronCalendar.parse(line), parseZone(zoneId));
        if (parsed.after(Instant.EPOCH).isEmpty()) {
            throw new MalformedException("cron line", "it never ticks, because none of its months has such a day");
        }
        return parsed;
    }

    private static ZoneId parseZone(String zoneId) {
        try {
            return ZoneId.of(zoneId);
        } catch (DateTimeException e) {
            throw new MalformedException(
                    "time zone", "'%.100s' is unknown: use a name like Europe/Madrid or UTC".formatted(zoneId));
        }
    }

    /** Returns the first tick that is strictly after a time, or empty if there is none. */
    public Optional<Instant> after(Instant time) {
        if (time.isAfter(END)) {
            return Optional.empty();
        }
        Instant second = time.truncatedTo(ChronoUnit.SECONDS);
        int lastYear = second.atZone(zone).getYear() + YEARS_SEARCHED;
        return calendar.isInterval() ? intervalAfter(second, lastYear) : fixedTimeAfter(second, lastYear);
    }

    private Optional<Instant> fixedTimeAfter(Instant time, int lastYear) {
        Optional<LocalDateTime> local = Optional.of(LocalDateTime.ofInstant(time, zone));
        do {
            local = calendar.firstFrom(local.get().plusSeconds(1), lastYear);
        } while (local.isPresent() && !firstReached(local.get()).isAfter(time));
        return local.map(this::firstReached);
    }

    /** Returns when the clocks first show this time or a later one. */
    private Instant firstReached(LocalDateTime local) {
        ZoneOffsetTransition change = zone.getRules().getTransition(local);
        return change != null && change.isGap()
                ? change.getInstant()
                : local.atZone(zone).toInstant();
    }

    /** Searches each period between two changes of the clocks with its own offset. */
    private Optional<Instant> intervalAfter(Instant time, int lastYear) {
        Instant from = time.plusSeconds(1);
        while (true) {
            ZoneOffset offset = zone.getRules().getOffset(from);
            Optional<Instant> tick = calendar.firstFrom(LocalDateTime.ofInstant(from, offset), lastYear)
                    .map(local -> local.toInstant(offset));
            ZoneOffsetTransition change = zone.getRules().nextTransition(from);
            if (tick.isEmpty() || change == null || tick.get().isBefore(change.getInstant())) {
                return tick;
            }
            from = change.getInstant();
        }
    }
}
