package io.unibus.benchmarks;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of the part {@code cost}.
 *
 * @param rows what is measured
 * @param jobs the number of jobs that are timed
 * @param after the number of jobs that new workers run before those
 * @param mebibytes the size of the file
 */
record CostOptions(Set<Row> rows, int jobs, int after, int mebibytes) {
    static final CostOptions DEFAULT = new CostOptions(Set.of(Row.values()), 8_000, 0, 128);
    static final CostOptions QUICK = new CostOptions(Set.of(Row.values()), 200, 0, 4);

    /** The groups of rows, in the order in which they run. Files are first, so that they meet young nodes whatever else runs. */
    enum Row {
        FILES,
        START,
        ONE,
        FOUR,
        CALLS,
        PORTS;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Parses labels that are separated by commas. */
    static Set<Row> rowsOf(String text) {
        List<String> known = Stream.of(Row.values()).map(Row::label).toList();
        List<String> wanted = List.of(text.split(",", -1));
        if (!known.containsAll(wanted)) {
            throw new IllegalArgumentException("--rows needs some of " + String.join(",", known) + ", not " + text);
        }
        return Stream.of(Row.values())
                .filter(row -> wanted.contains(row.label()))
                .collect(Collectors.toSet());
    }
}
