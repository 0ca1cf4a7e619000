package io.unibus.embeddednats;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Finds members, at any depth, in the JSON that the server writes. It validates nothing, and spares this module a JSON library. */
final class JsonScanner {
    private static final String STRING = "\"";

    /** The decoded strings, each after {@link #STRING}, and the other characters except white space. */
    private final List<String> tokens;

    private JsonScanner(List<String> tokens) {
        this.tokens = tokens;
    }

    /** Reads a text, which may be incomplete. */
    static JsonScanner parse(String json) {
        List<String> tokens = new ArrayList<>();
        StringBuilder string = new StringBuilder();
        int at = 0;
        while (at < json.length()) {
            char next = json.charAt(at++);
            if (string.isEmpty() && next != '"') {
                if (next > ' ') {
                    tokens.add(String.valueOf(next));
                }
            } else if (next == '"' && !string.isEmpty()) {
                tokens.add(string.toString());
                string.setLength(0);
            } else if (next != '\\' || at == json.length()) {
                string.append(next);
            } else if (isCodeAt(json, at)) {
                string.append((char) HexFormat.fromHexDigits(json, at + 1, at + 5));
                at += 5;
            } else {
                char escaped = json.charAt(at++);
                int control = "bfnrt".indexOf(escaped);
                string.append(control < 0 ? escaped : "\b\f\n\r\t".charAt(control));
            }
        }
        return new JsonScanner(tokens);
    }

    private static boolean isCodeAt(String json, int at) {
        return json.charAt(at) == 'u'
                && at + 5 <= json.length()
                && json.substring(at + 1, at + 5).chars().allMatch(HexFormat::isHexDigit);
    }

    Optional<String> string(String name) {
        return stringAfter(List.of(STRING + name, ":"));
    }

    Optional<String> firstOfArray(String name) {
        return stringAfter(List.of(STRING + name, ":", "["));
    }

    boolean hasObject(String name) {
        return Collections.indexOfSubList(tokens, List.of(STRING + name, ":", "{")) >= 0;
    }

    private Optional<String> stringAfter(List<String> before) {
        int found = Collections.indexOfSubList(tokens, before);
        return tokens.stream()
                .skip(found < 0 ? tokens.size() : found + before.size())
                .findFirst()
                .filter(token -> token.startsWith(STRING))
                .map(token -> token.substring(STRING.length()));
    }
}
