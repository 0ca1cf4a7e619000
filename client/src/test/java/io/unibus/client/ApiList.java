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

/**
 * A committed list in {@code api}: a comment, then each name with its indented lines, which begin with the version
 * that first had them, or with {@value #UNRELEASED}. A compatible change only adds lines. Lines that say what programs
 * must do are the exception: a compatible change only removes them.
 *
 * @param versions for each name, the version of each line
 */
public record ApiList(String comment, Map<String, Map<String, String>> versions) {
    public static final String CAN_BE_EXTENDED = "can be extended";
    public static final String MUST_IMPLEMENT = "must implement ";
    public static final String MUST_PASS = "must pass ";

    private static final String UNRELEASED = "new";

    /** Reads a list, such as {@code java.txt}. */
    public static ApiList read(String name) throws IOException {
        return parse(Files.readString(fileOf(name)));
    }

    /** Asserts that an API keeps what was released, and equals its list. {@code unibus.golden.write} updates the list. */
    public static void assertListed(String name, SortedMap<String, SortedSet<String>> api) throws IOException {
        ApiList list = read(name);
        assertThat(list.breaks(api))
                .as("Changes that break released programs. Keep the name and deprecate it; give what is new a default")
                .isEmpty();
        if (Boolean.getBoolean("unibus.golden.write")) {
            Files.writeString(fileOf(name), list.textFor(api));
        }
        assertThat(fileOf(name))
                .as("The API has changed. If that is meant, run this test with -Dunibus.golden.write=true")
                .usingCharset(UTF_8)
                .hasContent(list.textFor(api));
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
                    .filter(line -> isReleased(type, line) && !present.contains(line) && !isDuty(line))
                    .forEach(line -> breaks.add(type + " has lost: " + line));
            present.stream()
                    .filter(line -> line.startsWith(MUST_IMPLEMENT)
                            && isReleased(type, CAN_BE_EXTENDED)
                            && !isReleased(type, line))
                    .forEach(line -> breaks.add(type + " has a new abstract method: programs " + line));
            present.stream()
                    .filter(line -> line.startsWith(MUST_PASS) && isReleased(type) && !isReleased(type, line))
                    .forEach(line -> breaks.add(type + " has a new required argument: programs " + line));
        });
        return breaks;
    }

    /** Returns the text of the list for {@code api}, in which the lines of this list keep their versions. */
    public String textFor(SortedMap<String, SortedSet<String>> api) {
        StringBuilder text = new StringBuilder(comment);
        api.forEach((type, lines) -> {
            text.append('\n').append(type).append('\n');
            lines.forEach(line -> text.append("  " + version(type, line) + " " + line + "\n"));
        });
        return text.toString();
    }

    private static boolean isDuty(String line) {
        return line.startsWith(MUST_IMPLEMENT) || line.startsWith(MUST_PASS);
    }

    /** Returns whether a release had this name. */
    public boolean isReleased(String name) {
        return versions.getOrDefault(name, Map.of()).keySet().stream().anyMatch(line -> isReleased(name, line));
    }

    private boolean isReleased(String type, String line) {
        return !version(type, line).equals(UNRELEASED);
    }

    private String version(String type, String line) {
        return versions.getOrDefault(type, Map.of()).getOrDefault(line, UNRELEASED);
    }
}
