package io.unibus.ordinary;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The verdicts of one language as text. It has a row for each handler and a column for each setup. Below them stand the number of
 * handlers of each {@link Grade}, and the reasons of the known differences.
 *
 * @param verdicts row by row
 */
record VerdictTable(Language language, List<Setup> setups, List<Verdict> verdicts) {
    String text() {
        StringBuilder table =
                new StringBuilder(row(language.name(), setups.stream().map(Setup::title), "known causes"));
        for (int start = 0; start < verdicts.size(); start += setups.size()) {
            List<Verdict> cells = verdicts.subList(start, start + setups.size());
            String causes = causesOf(cells).map(Cause::name).collect(Collectors.joining(", "));
            table.append(row(cells.get(0).expectation.title(), cells.stream().map(Verdict::summary), causes));
        }
        for (Grade grade : Grade.values()) {
            String title = language + ", " + grade.name().toLowerCase(Locale.ROOT);
            table.append(row(title, setups.stream().map(setup -> String.valueOf(count(setup, grade))), ""));
        }
        causesOf(verdicts).forEach(cause -> table.append("\n%-18s %s".formatted(cause, cause.reason)));
        return table.append('\n').toString();
    }

    private long count(Setup setup, Grade grade) {
        return verdicts.stream()
                .filter(verdict -> verdict.setup == setup && verdict.grade() == grade)
                .count();
    }

    private static Stream<Cause> causesOf(List<Verdict> verdicts) {
        return verdicts.stream().flatMap(Verdict::causes).distinct().sorted();
    }

    private static String row(String title, Stream<String> cells, String causes) {
        String middle = cells.map(cell -> "%-25s".formatted(cell)).collect(Collectors.joining(" | "));
        return "%-31s | %s | %s%n".formatted(title, middle, causes);
    }
}
