package io.unibus.client.internal.http;

import io.unibus.protocol.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The positions of a history that a node reports as lost by damage to its disks, in ascending ranges. */
public record LostPositions(List<Range> ranges) {
    public static final LostPositions NONE = new LostPositions(List.of());

    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** The positions from one to another, both included. */
    public record Range(long first, long last) {}

    public LostPositions {
        ranges = List.copyOf(ranges);
    }

    /**
     * Parses the header {@code Unibus-Lost-Sequences}, such as {@code 4-6,9-9}.
     *
     * @throws MalformedException when it has another form
     */
    public static LostPositions ofHeader(Optional<String> header) {
        List<Range> ranges = new ArrayList<>();
        long before = 0;
        for (String text : header.map(all -> all.split(",", -1)).orElse(new String[0])) {
            Matcher numbers = RANGE.matcher(text);
            Range range = numbers.matches()
                    ? new Range(Long.parseLong(numbers.group(1)), Long.parseLong(numbers.group(2)))
                    : new Range(0, 0);
            if (range.first() <= before || range.last() < range.first()) {
                throw new MalformedException("history", "its lost sequences are no ascending ranges");
            }
            ranges.add(range);
            before = range.last();
        }
        return new LostPositions(ranges);
    }

    /** Returns the number of lost positions after one, up to and including another. */
    public long countBetween(long after, long through) {
        return ranges.stream()
                .mapToLong(range -> Math.max(0, Math.min(through, range.last()) - Math.max(after, range.first() - 1)))
                .sum();
    }

    /** Returns the position before the lost range that ends at a position; that position if there is none. */
    public long before(long position) {
        return ranges.stream()
                .filter(range -> range.last() == position)
                .mapToLong(range -> range.first() - 1)
                .findFirst()
                .orElse(position);
    }
}
