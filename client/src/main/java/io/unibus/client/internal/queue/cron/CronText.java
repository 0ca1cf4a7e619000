package io.unibus.client.internal.queue.cron;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.time.TypedZone;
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

    /**
     * Rewrites a typed line, and leaves its mistakes for {@link CronLine#parse} to name. A line that needs no change keeps its text, and
     * so its schedule keeps the next tick.
     *
     * @param zone gives way to a zone in the line if it is UTC, which is the default
     * @throws MalformedException when the line names an unknown zone, or contradicts the given one
     */
    public static CronText ofTyped(String line, ZoneId zone) {
        List<String> typed = List.of(line.strip().split("[\\s\\h]+", -1));
        List<String> fields = new ArrayList<>(typed);
        ZoneId meant = removeZone(fields).map(CronText::parseZone).orElse(zone);
        if (!zone.normalized().equals(ZoneOffset.UTC) && !zone.getRules().equals(meant.getRules())) {
            throw new MalformedException(
                    "cron line", "it names the zone " + meant + ", but the schedule has " + zone + ": give only one");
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
