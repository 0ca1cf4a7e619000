package io.unibus.api;

import io.unibus.client.ApiList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The content of {@code api/gateway.txt}, whose head explains the format. A section has a name such as {@code value room}. */
public record GatewayDescription(ApiList list) {
    /** A field, with the section and the keyword of the line that describes it. */
    public record Field(String section, String keyword, String name, boolean isOptional, String type) {
        public List<String> alternatives() {
            return List.of(type.split("\\|", -1));
        }
    }

    public static GatewayDescription read() throws IOException {
        return new GatewayDescription(ApiList.read("gateway.txt"));
    }

    /** Returns the names of the sections of one kind, such as {@code operation}. */
    public List<String> names(String kind) {
        return after(kind, list.versions().keySet());
    }

    /** Returns the lines of a section that begin with a keyword, without that keyword. */
    public List<String> lines(String section, String keyword) {
        return after(keyword, list.versions().getOrDefault(section, Map.of()).keySet());
    }

    /** Returns the fields that have a keyword, together with those of the values that they include. */
    public List<Field> fields(String section, String keyword) {
        List<Field> fields = new ArrayList<>();
        for (String line : lines(section, keyword)) {
            if (line.startsWith("...")) {
                fields.addAll(fieldsOf(line.substring(3)));
            } else {
                String[] words = line.split(" ", 2);
                fields.add(new Field(section, keyword, words[0].replace("?", ""), words[0].endsWith("?"), words[1]));
            }
        }
        return fields;
    }

    /** Returns the fields of a type; none if it is not a value. */
    public List<Field> fieldsOf(String type) {
        return fields("value " + type, "field");
    }

    private static List<String> after(String word, Set<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.substring(word.length() + 1))
                .toList();
    }
}
