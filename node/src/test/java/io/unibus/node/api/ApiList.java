package io.unibus.node.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The committed list of the Java API: a comment, then each type with its indented lines, which begin with the version
 * that first had them, or with {@value #UNRELEASED}.
 *
 * @param versions for each type, the version of each line
 */
record ApiList(String comment, Map<String, Map<String, String>> versions) {
    private static final String UNRELEASED = "new";

    static ApiList parse(String text) {
        StringBuilder comment = new StringBuilder();
        Map<String, Map<String, String>> versions = new TreeMap<>();
        Map<String, String> ofType = new TreeMap<>();
        for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
            if (line.startsWith("#")) {
                comment.append(line).append('\n');
            } else if (line.startsWith(" ")) {
                String[] versionAndRest = line.strip().split(" ", 2);
                ofType.put(versionAndRest[1], versionAndRest[0]);
            } else {
                ofType = versions.computeIfAbsent(line, type -> new TreeMap<>());
            }
        }
        return new ApiList(comment.toString(), versions);
    }

    /** Returns the changes in {@code api} that break a program written against a release. */
    List<String> breaks(SortedMap<String, SortedSet<String>> api) {
        List<String> breaks = new ArrayList<>();
        versions.forEach((type, listed) -> {
            SortedSet<String> present = api.getOrDefault(type, Collections.emptySortedSet());
            listed.keySet().stream()
                    .filter(line -> isReleased(type, line) && !present.contains(line) && !isDuty(line))
                    .forEach(line -> breaks.add(type + " has lost: " + line));
            present.stream()
                    .filter(line ->
                            isDuty(line) && isReleased(type, ApiScanner.CAN_BE_EXTENDED) && !isReleased(type, line))
                    .forEach(line -> breaks.add(type + " has a new abstract method: programs " + line));
        });
        return breaks;
    }

    /** Returns the text of the list for {@code api}, in which the lines of this list keep their versions. */
    String textFor(SortedMap<String, SortedSet<String>> api) {
        StringBuilder text = new StringBuilder(comment);
        api.forEach((type, lines) -> {
            text.append('\n').append(type).append('\n');
            lines.forEach(line -> text.append("  " + version(type, line) + " " + line + "\n"));
        });
        return text.toString();
    }

    private static boolean isDuty(String line) {
        return line.startsWith(ApiScanner.MUST_IMPLEMENT);
    }

    private boolean isReleased(String type, String line) {
        return !version(type, line).equals(UNRELEASED);
    }

    private String version(String type, String line) {
        return versions.getOrDefault(type, Map.of()).getOrDefault(line, UNRELEASED);
    }
}
