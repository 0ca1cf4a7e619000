package io.unibus.client.internal.queue.cron;

import io.unibus.protocol.MalformedException;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A field of a cron line, with the values that it allows. */
enum CronColumn {
    SECOND(0, 59),
    MINUTE(0, 59),
    HOUR(0, 23),
    DAY_OF_MONTH(1, 31),
    MONTH(1, 12, "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"),
    DAY_OF_WEEK(0, 7, "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

    private static final Pattern CRONTAB_ITEM =
            Pattern.compile("(\\*|(?<from>[0-9]+|[A-Z]{3})(-(?<to>[0-9]+|[A-Z]{3}))?)(/(?<step>[0-9]+))?");

    private static final Pattern LONG_NAME = Pattern.compile("[A-Z]{4,}");

    private final int first;
    private final int last;

    /** The names of the values, from the first on. */
    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> names;

    CronColumn(int first, int last, String... names) {
        this.first = first;
        this.last = last;
        this.names = List.of(names);
    }

    /**
     * Returns the values that a text selects. Sunday is 0.
     *
     * @throws MalformedException when the text is not valid for this field
     */
    BitSet parse(String text) {
        BitSet values = new BitSet();
        try {
            for (String item : text.toUpperCase(Locale.ROOT).split(",", -1)) {
                select(item, values);
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedException(
                    "cron line",
                    "its " + name().toLowerCase(Locale.ROOT).replace('_', ' ') + " '" + text + "' is not valid: use "
                            + first + " to " + last
                            + (names.isEmpty() ? "" : " or " + names.get(0) + " to " + names.get(names.size() - 1))
                            + ", *, a list like 1,3, a range like 1-5, or a step like */2");
        }
        return values;
    }

    /** Returns a typed field with short names and rising ranges. One that has those already, or is not valid, stays as it is. */
    String rewrite(String typed) {
        String upper = typed.toUpperCase(Locale.ROOT);
        String shortened = LONG_NAME.matcher(upper).replaceAll(name -> shorten(name.group()));
        try {
            String rewritten =
                    Stream.of(shortened.split(",", -1)).map(this::unwrap).collect(Collectors.joining(","));
            parse(rewritten); // checks the result
            return rewritten.equals(upper) ? typed : rewritten;
        } catch (IllegalArgumentException e) {
            return typed;
        }
    }

    private static String shorten(String name) {
        boolean isKnown = Stream.of(DayOfWeek.values())
                        .anyMatch(day -> day.name().startsWith(name))
                || Stream.of(Month.values()).anyMatch(month -> month.name().startsWith(name));
        return isKnown ? name.substring(0, 3) : name;
    }

    /** Splits a range that passes the end of the field, such as the hours 22-6. */
    private String unwrap(String text) {
        Matcher item = CRONTAB_ITEM.matcher(text);
        if (!item.matches() || item.group("to") == null) {
            return text;
        }
        int from = number(item.group("from"));
        int to = number(item.group("to"));
        int end = this == DAY_OF_WEEK ? last - 1 : last;
        if (from <= to || from > end) {
            return text;
        }
        int step = item.group("step") == null ? 1 : Integer.parseInt(item.group("step"));
        require(step >= 1 && step <= (this == DAY_OF_MONTH ? 1 : last)); // months differ in length
        int resumed = first + Math.floorMod(from - end - 1, step);
        return range(from, end, step) + (resumed <= to ? "," + range(resumed, to, step) : "");
    }

    private static String range(int from, int to, int step) {
        return from == to ? Integer.toString(from) : from + "-" + to + (step == 1 ? "" : "/" + step);
    }

    private void select(String text, BitSet values) {
        Matcher item = CRONTAB_ITEM.matcher(text);
        require(item.matches());
        boolean hasStep = item.group("step") != null;
        boolean isOpenEnded = item.group("to") == null && (hasStep || item.group("from") == null);
        int step = hasStep ? Integer.parseInt(item.group("step")) : 1;
        int from = item.group("from") == null ? first : number(item.group("from"));
        int to = isOpenEnded ? last : number(Objects.requireNonNullElse(item.group("to"), item.group("from")));
        if (this == DAY_OF_WEEK && from == last && (to < last || isOpenEnded)) {
            from = first; // Sunday begins this range
        }
        require(from <= to && step >= 1 && step <= last - first + 1);
        for (int value = from; value <= to; value += step) {
            values.set(this == DAY_OF_WEEK ? value % 7 : value);
        }
    }

    /** Reads a number or a name. SUN is 7, so that it can end a range. */
    private int number(String text) {
        if (names.contains(text)) {
            return text.equals("SUN") ? last : first + names.indexOf(text);
        }
        int number = Integer.parseInt(text);
        require(number >= first && number <= last);
        return number;
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException();
        }
    }
}
