package io.unibus.client.internal.queue.cron;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.time.TypedZone;
import java.time.DayOfWeek;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cron line and its zone as they are stored. Workers of every release parse that text, so what people may type beyond the syntax of
 * {@link CronLine} is rewritten into it.
 */
public record CronText(String line, String zone) {
    private static final Pattern ZONE_SETTING = Pattern.compile("(?i)(?:CRON_)?TZ=([\"']?)(.*)\\1");
    private static final Pattern DAY_NUMBER = Pattern.compile("(?<![/0-9])0*([0-7])\\b");

    /**
     * Rewrites a typed line, and leaves its mistakes for {@link CronLine#parse} to name. A line that needs no change keeps its text, and
     * so its schedule keeps the next tick.
     *
     * @param zone gives way to a zone in the line if it is UTC, which is the default
     * @throws MalformedException when the line names an unknown zone, contradicts the given one, or has ambiguous days
     */
    public static CronText ofTyped(String line, ZoneId zone) {
        List<String> typed = List.of(line.strip().split("[\\s\\h]+", -1));
        List<String> fields = new ArrayList<>(typed);
        ZoneId meant = removeZone(fields).map(CronText::parseZone).orElse(zone);
        if (!zone.normalized().equals(ZoneOffset.UTC) && !zone.getRules().equals(meant.getRules())) {
            throw new MalformedException(
                    "cron line", "it names the zone " + meant + ", but the schedule has " + zone + ": give only one");
        }
        if (mayCountAsQuartz(fields)) {
            requireOneMeaning(line.strip(), fields.get(5));
        }
        if (fields.size() == 5 || fields.size() == 6) {
            CronColumn[] columns = CronColumn.values();
            for (int i = 0; i < fields.size(); i++) {
                fields.set(i, columns[columns.length - fields.size() + i].rewrite(fields.get(i)));
            }
        }
        boolean isUnchanged = fields.equals(typed) && line.matches("\\p{Print}*");
        return new CronText(isUnchanged ? line : String.join(" ", fields), meant.getId());
    }

    /** Returns a stored line in a form that {@link #ofTyped} takes, and that has the same ticks. */
    public static String unambiguous(String stored) {
        return mayCountAsQuartz(List.of(stored.strip().split("\\s+", -1))) ? stored.replace('?', '*') : stored;
    }

    /** Returns whether Quartz would take a line that has numbers for days. It needs the question mark, and has no day 0. */
    private static boolean mayCountAsQuartz(List<String> fields) {
        if (fields.size() != 6 || !fields.get(3).equals("?")) {
            return false;
        }
        List<String> days = DAY_NUMBER
                .matcher(fields.get(5))
                .results()
                .map(day -> day.group(1))
                .toList();
        return !days.isEmpty() && !days.contains("0");
    }

    private static void requireOneMeaning(String line, String days) {
        CronColumn column = CronColumn.DAY_OF_WEEK;
        String ofQuartz = withNames(days.replaceAll("(^|,)([0-9]+)/", "$1$2-7/"), 1); // its steps end on Saturday
        if (!column.parse(column.rewrite(days)).equals(column.parse(column.rewrite(ofQuartz)))) {
            int start = line.lastIndexOf(days);
            String before = line.substring(0, start);
            String after = line.substring(start + days.length());
            throw new MalformedException(
                    "cron line",
                    "its day of week '" + days + "' is ambiguous, since 1 is Sunday in Quartz, but Monday in Spring"
                            + " and in a crontab: write '" + before + ofQuartz + after + "' for Quartz, or else '"
                            + before + withNames(days, 0) + after + "'");
        }
    }

    private static String withNames(String days, int sunday) {
        return DAY_NUMBER
                .matcher(days)
                .replaceAll(day -> DayOfWeek.SUNDAY
                        .plus(Long.parseLong(day.group(1)) - sunday)
                        .name()
                        .substring(0, 3));
    }

    private static Optional<String> removeZone(List<String> fields) {
        Matcher setting = ZONE_SETTING.matcher(fields.get(0));
        if (setting.matches()) {
            fields.remove(0);
            return Optional.of(setting.group(2));
        }
        int last = fields.size() - 1;
        return fields.get(last).equalsIgnoreCase("UTC") ? Optional.of(fields.remove(last)) : Optional.empty();
    }

    private static ZoneId parseZone(String name) {
        try {
            return TypedZone.parse(name);
        } catch (IllegalArgumentException e) {
            throw new MalformedException("time zone", String.valueOf(e.getMessage()));
        }
    }
}
