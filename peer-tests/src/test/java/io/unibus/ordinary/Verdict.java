package io.unibus.ordinary;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The symptoms of one handler in one setup, and their comparison with {@link Expectations}. */
final class Verdict {
    final Expectation expectation;
    final Setup setup;

    private final Optional<Difference> known;
    private final Map<Symptom, List<String>> findings = new EnumMap<>(Symptom.class);

    Verdict(Expectation expectation, Setup setup) {
        this.expectation = expectation;
        this.setup = setup;
        this.known = expectation.difference(setup);
    }

    void add(Symptom symptom, String finding) {
        findings.computeIfAbsent(symptom, absent -> new ArrayList<>()).add(finding);
    }

    private boolean allows(Symptom symptom) {
        return known.filter(difference -> difference.symptoms().contains(symptom))
                .isPresent();
    }

    boolean isAsExpected() {
        return findings.isEmpty()
                ? known.filter(Difference::isCertain).isEmpty()
                : findings.keySet().stream().allMatch(this::allows);
    }

    /** Returns the known cause of what the jobs have shown. */
    Optional<Cause> cause() {
        return known.filter(difference -> !findings.isEmpty() && isAsExpected()).map(Difference::cause);
    }

    /** Returns the symptoms, each with the number of its jobs or holds. */
    String summary() {
        String symptoms = findings.entrySet().stream()
                .map(entry -> entry.getKey().name().toLowerCase(Locale.ROOT).replace('_', ' ') + " "
                        + entry.getValue().size())
                .collect(Collectors.joining(", "));
        return (isAsExpected() ? "" : "!! ") + (findings.isEmpty() ? "right" : symptoms);
    }

    String describe() {
        String expected = known.map(difference -> difference.symptoms() + " for " + difference.cause())
                .orElse("no symptom");
        return findings.values().stream()
                .flatMap(List::stream)
                .distinct()
                .limit(5)
                .map(finding -> "\n    " + finding)
                .collect(Collectors.joining(
                        "",
                        "%s (%s): %s, expected %s".formatted(expectation.title(), setup.title, summary(), expected),
                        ""));
    }
}
