package io.unibus.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The content of {@code api/gateway.txt} in its order. The head of that file explains the format. A section has a name such as
 * {@code value room}.
 */
public final class GatewayDescription {
    /** A field, with the section and the keyword of the line that describes it. */
    public record Field(String section, String keyword, String name, boolean isOptional, String type, String remark) {
        public List<String> alternatives() {
            return List.of(type.split("\\|", -1));
        }
    }

    /** A line of the form {@code VERSION KEYWORD TEXT as ALIAS -- REMARK}. The parts that it lacks are empty. */
    record Line(String version, String keyword, String text, String alias, String remark) {
        private static Line parse(String version, String rest) {
            String[] remarked = cut(rest, " +-- ");
            String[] aliased = cut(remarked[0], " as ");
            String[] words = cut(aliased[0], " ");
            return new Line(version, words[0], words[1], aliased[1], remarked[1]);
        }

        String aliasOr(String name) {
            return alias.isEmpty() ? name : alias;
        }
    }

    /** A name in the query of a route. */
    record Query(Line line, String name, boolean isOptional, String type) {}

    private final Map<String, Line> heads = new LinkedHashMap<>();
    private final Map<String, List<Line>> bodies = new LinkedHashMap<>();

    private GatewayDescription() {}

    public static GatewayDescription read() throws IOException {
        return parse(Files.readString(Path.of("../api/gateway.txt")));
    }

    static GatewayDescription parse(String text) {
        GatewayDescription description = new GatewayDescription();
        List<Line> body = new ArrayList<>();
        for (String line : text.lines().map(String::stripTrailing).toList()) {
            if (line.startsWith(" ")) {
                String[] versioned = cut(line.strip(), " ");
                assertThat(versioned[0]).as("the version of '%s'", line).matches("new|\\d+\\.\\d+");
                body.add(Line.parse(versioned[0], versioned[1]));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                Line head = Line.parse("", line);
                String section = (head.keyword() + " " + head.text()).strip();
                assertThat(description.heads.put(section, head))
                        .as("an earlier %s", section)
                        .isNull();
                body = new ArrayList<>();
                description.bodies.put(section, body);
            }
        }
        return description;
    }

    public Set<String> sections() {
        return heads.keySet();
    }

    /** Returns the names of the sections of one kind, such as {@code operation}. */
    public List<String> names(String kind) {
        return heads.values().stream()
                .filter(head -> head.keyword().equals(kind))
                .map(Line::text)
                .toList();
    }

    /** Returns the texts of the lines of a section that have a keyword. */
    public List<String> lines(String section, String keyword) {
        return select(section, keyword).stream().map(Line::text).toList();
    }

    /** Returns the fields that have a keyword, together with those of the values that they include. */
    public List<Field> fields(String section, String keyword) {
        List<Field> fields = new ArrayList<>();
        for (Line line : select(section, keyword)) {
            if (line.text().startsWith("...")) {
                fields.addAll(fieldsOf(line.text().substring(3)));
            } else {
                String[] words = cut(line.text(), " ");
                String name = words[0].replace("?", "");
                fields.add(new Field(section, keyword, name, words[0].endsWith("?"), words[1], line.remark()));
            }
        }
        return fields;
    }

    /** Returns the fields of a type; none if it is not a value. */
    public List<Field> fieldsOf(String type) {
        return fields("value " + type, "field");
    }

    Line head(String section) {
        return Objects.requireNonNull(heads.get(section), "api/gateway.txt has no " + section);
    }

    /** Returns the line of a section that has a keyword, and fails unless there is exactly one. */
    Line only(String section, String keyword) {
        List<Line> lines = select(section, keyword);
        assertThat(lines).as("%s needs one line '%s'", section, keyword).hasSize(1);
        return lines.get(0);
    }

    /** Returns the query of an operation. A param with several types has the first of them there. */
    List<Query> queries(String section) {
        List<Query> queries = new ArrayList<>();
        for (Line line : select(section, "query")) {
            String[] words = cut(line.text(), " ");
            if (words[1].isEmpty()) {
                Field param = param(section, words[0]);
                queries.add(new Query(
                        line, words[0], param.isOptional(), param.alternatives().get(0)));
            } else {
                queries.add(new Query(line, words[0], true, words[1]));
            }
        }
        return queries;
    }

    Field param(String section, String name) {
        return fields(section, "param").stream()
                .filter(param -> param.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(section + " has no param " + name + ", which its route takes"));
    }

    private List<Line> select(String section, String keyword) {
        return bodies.getOrDefault(section, List.of()).stream()
                .filter(line -> line.keyword().equals(keyword))
                .toList();
    }

    /** Returns what stands before the first separator and what follows it, which is empty without a separator. */
    private static String[] cut(String text, String separator) {
        String[] parts = text.split(separator, 2);
        return parts.length == 2 ? parts : new String[] {text, ""};
    }
}
