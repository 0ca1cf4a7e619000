package io.unibus.ordinary;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The symptoms of one handler in one setup, and their comparison with its {@link Expectation}. */
final class Verdict {
    final Expectation expectation;
    final Setup setup;

    private final List<Difference> known;
    private final Map<Symptom, List<String>> findings = new EnumMap<>(Symptom.class);

    Verdict(Expectation expectation, Setup setup) {
        this.expectation = expectation;
        this.setup = setup;
        this.known = expectation.differences(setup);
    }

    void add(Symptom symptom, String finding) {
        findings.computeIfAbsent(symptom, absent -> new ArrayList<>()).add(finding);
    }

    boolean has(Symptom symptom) {
        return findings.containsKey(symptom);
    }

    Grade grade() {
        return findings.keySet().stream()
                .map(symptom -> symptom.grade)
                .max(Comparator.naturalOrder())
                .orElse(Grade.RIGHT);
    }

    boolean isAsExpected() {
        boolean lacksCertainOne =
                known.stream().anyMatch(difference -> difference.isCertainIn(setup) && !shows(difference));
        return !lacksCertainOne && findings.keySet().stream().allMatch(this::allows);
    }

    /** Allows the listed symptoms, and the paced replay that comes before a job is stuck. */
    private boolean allows(Symptom symptom) {
        return known.stream().anyMatch(difference -> difference.symptoms().contains(symptom))
                || (symptom == Symptom.PACED && allows(Symptom.STUCK));
    }

    private boolean shows(Difference difference) {
        return difference.symptoms().stream().anyMatch(this::has);
    }

    /** Returns the known causes of what the jobs have shown. */
    Stream<Cause> causes() {
        return known.stream().filter(this::shows).map(Difference::cause);
    }

    /** Returns the symptoms, each with the number of its jobs or replays. */
    String summary() {
        String symptoms = findings.entrySet().stream()
                .map(entry -> entry.getKey().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                        + entry.getValue().size())
                .collect(Collectors.joining(", "));
        return (isAsExpected() ? "" : "!! ") + (findings.isEmpty() ? "right" : symptoms);
    }

    String describe() {
        List<String> expected = known.stream()
                .map(difference -> difference.symptoms() + " for " + difference.cause())
                .toList();
        String head = "%s (%s): %s, expected %s"
                .formatted(
                        expectation.title(),
                        setup.title(),
                        summary(),
                        expected.isEmpty() ? "no symptom" : String.join(" and ", expected));
        return findings.values().stream()
                .flatMap(List::stream)
                .distinct()
                .limit(5)
                .map(finding -> "\n    " + finding)
                .collect(Collectors.joining("", head, ""));
    }
}
