package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares {@code gateway/PROTOCOL.md} with {@code api/gateway.txt}. In a table, parentheses and brackets hold remarks. */
final class GatewayProtocolPageTest {
    private static final Pattern NAME = Pattern.compile("`([a-z_.?-]+)`|\\*([a-z-]+)\\*");

    private final GatewayDescription description;
    private final String page;

    GatewayProtocolPageTest() throws IOException {
        description = GatewayDescription.read();
        page = Files.readString(Path.of("../gateway/PROTOCOL.md"));
    }

    @Test
    void operationsAreTheDescribedOnes() {
        List<String> listed = new ArrayList<>(listed("method | params | result", "param", "result"));
        listed.addAll(listed("method | params | values | result", "param", "item", "result"));
        listed.addAll(listed("the program says | params | meaning", "param"));

        assertThat(listed).hasSameElementsAs(described("operation", "param", "item", "result"));
    }

    @Test
    void valuesAreTheDescribedOnes() {
        assertThat(listed("value | fields", "field")).hasSameElementsAs(described("value", "field"));
    }

    @Test
    void eventsAreTheDescribedOnes() {
        assertThat(listed("kind | fields", "field")).hasSameElementsAs(described("event", "field"));
    }

    @Test
    void notificationsHaveTheDescribedFields() {
        for (String name : description.names("notification")) {
            assertThat(groups("`" + name + "` \\{(.*?)}"))
                    .as(name)
                    .containsOnly(Set.copyOf(firstWords("notification " + name, "field")));
        }
    }

    @Test
    void enumsHaveTheDescribedWords() {
        for (String name : description.names("enum")) {
            assertThat(groups("\\((.*?)\\)")).as(name).contains(Set.copyOf(firstWords("enum " + name, "word")));
        }
    }

    @Test
    void errorsHaveTheDescribedNumbers() {
        List<String> described = new ArrayList<>();
        description.lines("errors", "code").forEach(line -> described.add(line.substring(0, line.lastIndexOf(' '))));
        firstWords("errors", "call").forEach(code -> described.add(code + " -32000"));

        assertThat(rows("`code` | `data.code`").stream()
                        .flatMap(row -> names(row.get(1)).stream()
                                .map(code -> code + " " + row.get(0).strip())))
                .hasSameElementsAs(described);
    }

    /** Returns the names of one kind, and an entry such as {@code page param limit?} for each of their fields. */
    private List<String> described(String kind, String... keywords) {
        List<String> entries = new ArrayList<>(description.names(kind));
        for (String name : description.names(kind)) {
            for (String keyword : keywords) {
                firstWords(kind + " " + name, keyword)
                        .forEach(field -> entries.add(name + " " + keyword + " " + field));
            }
        }
        return entries;
    }

    /** Returns a table in the form of {@link #described}. The keywords stand for its columns after the first. */
    private List<String> listed(String head, String... keywords) {
        List<String> entries = new ArrayList<>();
        for (List<String> row : rows(head)) {
            for (String name : names(row.get(0).replace('*', '`'))) {
                entries.add(name);
                for (int i = 0; i < keywords.length; i++) {
                    String prefix = name + " " + keywords[i] + " ";
                    names(row.get(i + 1)).forEach(field -> entries.add(prefix + field));
                }
            }
        }
        return entries;
    }

    private List<String> firstWords(String section, String keyword) {
        return description.lines(section, keyword).stream()
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    private List<List<String>> rows(String head) {
        return page.lines()
                .dropWhile(line -> !line.equals("| " + head + " |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> List.of(line.substring(1).split("\\|", -1)))
                .toList();
    }

    private List<Set<String>> groups(String pattern) {
        return Pattern.compile(pattern)
                .matcher(page)
                .results()
                .map(match -> Set.copyOf(names(match.group(1))))
                .toList();
    }

    private static List<String> names(String text) {
        return NAME.matcher(text.replaceAll("\\(.*?\\)|\\[.*?]", ""))
                .results()
                .map(match -> match.group(1) != null ? match.group(1) : "..." + match.group(2))
                .toList();
    }
}
