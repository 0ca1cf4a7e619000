package io.unibus.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A committed list in {@code api}: a comment, then each name with its indented lines, which begin with the version
 * that first promised them, or with {@value #UNRELEASED}. A compatible change only adds lines, except that it only
 * removes those about required arguments.
 *
 * @param versions for each name, the version of each line
 */
public record ApiList(String comment, Map<String, Map<String, String>> versions) {
    private static final String MUST_PASS = "must pass ";
    private static final String UNRELEASED = "new";

    /**
     * Asserts that an API keeps the released lines of its list, and that the list has no other lines than those and
     * the shown ones. {@code unibus.golden.write} updates the list.
     *
     * @param shown the part of the API that the user docs show
     */
    public static void assertListed(
            String name, SortedMap<String, SortedSet<String>> api, SortedMap<String, SortedSet<String>> shown)
            throws IOException {
        ApiList list = parse(Files.readString(fileOf(name)));
        assertThat(list.breaks(api))
                .as(
                        "Changes that break programs which follow the docs of a release. If users gain by a break,"
                                + " delete its lines in api/%s by hand, and give the upgrade step in CHANGELOG.md",
                        name)
                .isEmpty();
        String text = list.textFor(api, shown);
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(fileOf(name), text);
        }
        assertThat(fileOf(name))
                .as(
                        "The user docs show other names now. If that is meant, run this test with -Dunibus.golden.write=true")
                .usingCharset(UTF_8)
                .hasContent(text);
    }

    private static Path fileOf(String name) {
        return Path.of("../api", name);
    }

    public static ApiList parse(String text) {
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
    public List<String> breaks(SortedMap<String, SortedSet<String>> api) {
        List<String> breaks = new ArrayList<>();
        versions.forEach((type, listed) -> {
            SortedSet<String> present = api.getOrDefault(type, Collections.emptySortedSet());
            listed.keySet().stream()
                    .filter(line -> isReleased(type, line) && !present.contains(line) && !line.startsWith(MUST_PASS))
                    .forEach(line -> breaks.add(type + " has lost: " + line));
            present.stream()
                    .filter(line -> line.startsWith(MUST_PASS) && isReleased(type) && !isReleased(type, line))
                    .forEach(line -> breaks.add(type + " has a new required argument: programs " + line));
        });
        return breaks;
    }

    /** Returns the text of the list with the lines of {@code api} that are shown or were released. */
    public String textFor(SortedMap<String, SortedSet<String>> api, Map<String, SortedSet<String>> shown) {
        StringBuilder text = new StringBuilder(comment);
        api.forEach((type, lines) -> {
            String listed = lines.stream()
                    .filter(line -> isReleased(type, line)
                            || shown.getOrDefault(type, Collections.emptySortedSet())
                                    .contains(line))
                    .map(line -> "  " + version(type, line) + " " + line + "\n")
                    .collect(Collectors.joining());
            text.append(listed.isEmpty() ? "" : "\n" + type + "\n" + listed);
        });
        return text.toString();
    }

    private boolean isReleased(String name) {
        return versions.getOrDefault(name, Map.of()).keySet().stream().anyMatch(line -> isReleased(name, line));
    }

    private boolean isReleased(String type, String line) {
        return !version(type, line).equals(UNRELEASED);
    }

    private String version(String type, String line) {
        return versions.getOrDefault(type, Map.of()).getOrDefault(line, UNRELEASED);
    }
}
