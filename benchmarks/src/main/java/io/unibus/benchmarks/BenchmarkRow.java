package io.unibus.benchmarks;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The groups of rows that {@code --rows} selects, in the order in which they run. */
enum BenchmarkRow {
    FILES(BenchmarkPart.COST), // first, so that they meet young nodes whatever else runs
    START(BenchmarkPart.COST),
    COLD(BenchmarkPart.COST),
    COLD_UNARCHIVED(BenchmarkPart.COST),
    ONE(BenchmarkPart.COST),
    FOUR(BenchmarkPart.COST),
    CALLS(BenchmarkPart.COST),
    SUBMISSIONS(BenchmarkPart.COST),
    PORTS(BenchmarkPart.COST),
    PLAIN(BenchmarkPart.WAITS),
    CHILDREN(BenchmarkPart.WAITS),
    ASKED(BenchmarkPart.WAITS),
    PARKING(BenchmarkPart.WAITS),
    SINGLE(BenchmarkPart.WAITS),
    FIRST(BenchmarkPart.STEPS),
    FIRST_UNARCHIVED(BenchmarkPart.STEPS),
    RATE(BenchmarkPart.STEPS),
    SEQUENCE(BenchmarkPart.STEPS),
    SHORT(BenchmarkPart.STEPS),
    DELAYED(BenchmarkPart.STEPS),
    NEW(BenchmarkPart.STEPS),
    SLEEPS(BenchmarkPart.STEPS),
    QUESTIONS(BenchmarkPart.STEPS),
    PRIVATE(BenchmarkPart.STEPS),
    SHARED(BenchmarkPart.STEPS),
    TASKS(BenchmarkPart.FEATURES),
    TENANTS(BenchmarkPart.FEATURES),
    DEBOUNCE(BenchmarkPart.FEATURES),
    TRIES(BenchmarkPart.FEATURES),
    UNDO(BenchmarkPart.FEATURES),
    SPAWNS(BenchmarkPart.FEATURES),
    SEARCH(BenchmarkPart.FEATURES),
    FAMILY(BenchmarkPart.FEATURES);

    private final BenchmarkPart part;

    BenchmarkRow(BenchmarkPart part) {
        this.part = part;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Parses labels that are separated by commas. Each must belong to one of the parts. */
    static Set<BenchmarkRow> parse(String text, List<BenchmarkPart> parts) {
        List<BenchmarkRow> rows =
                Stream.of(values()).filter(row -> parts.contains(row.part)).toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("--rows needs a part that has rows, such as cost");
        }
        List<String> known = rows.stream().map(BenchmarkRow::label).toList();
        List<String> wanted = List.of(text.split(",", -1));
        if (!known.containsAll(wanted)) {
            throw new IllegalArgumentException("--rows needs some of " + String.join(",", known) + ", not " + text);
        }
        return rows.stream().filter(row -> wanted.contains(row.label())).collect(Collectors.toSet());
    }
}
