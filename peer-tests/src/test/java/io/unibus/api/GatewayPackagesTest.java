package io.unibus.api;

import io.unibus.api.GatewayDescription.Field;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the source code of the packages in {@code sdk/} with {@code api/gateway.txt}. An operation counts where it is sent.
 * A field counts wherever its package names it; the packages' own tests show that it is in the right place.
 */
final class GatewayPackagesTest {
    private static final String LITERAL = "[\"']([a-z_.-]+)[\"']";
    private static final String SENDS =
            "(?:(?:request|begin|offer|say|sayInOrder|notify\\w*|gateway\\.start|poll)(?:<[^()]*>)?\\((?:\\s*request,)?|[_#(]gateway,|\"method\":)\\s*";
    private static final String NAMES_CODE =
            "(?:(?:Unibus|Call|Gateway)Error\\(|\\bcode(?::| [!=]+| in \\((?:\"[a-z-]+\",)*))\\s*";

    private final GatewayDescription description;

    GatewayPackagesTest() throws IOException {
        description = GatewayDescription.read();
    }

    /** Leaves out the kinds and fields of events, which Python passes on without naming them. */
    @Test
    void pythonFollowsTheDescription() throws IOException {
        String source = read("python", ".py").replaceAll("(?s)\"\"\".*?\"\"\"|# [^\\n]*", "");

        compare("python", source, find(LITERAL, source), List.of("operation", "notification"))
                .assertIntended();
    }

    @Test
    void typeScriptFollowsTheDescription() throws IOException {
        String source = read("typescript", ".ts").replaceAll("(?s)/\\*\\*.*?\\*/|// [^\\n]*", "");
        List<String> properties = find("(\\w+)\\??:", source).stream()
                .map(name -> name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT))
                .toList();

        GatewayGaps gaps = compare("typescript", source, properties, List.of("operation", "notification", "event"));
        gaps.note("lacks event", description.names("event"), find(LITERAL, source));
        gaps.assertIntended();
    }

    private GatewayGaps compare(String language, String source, List<String> fieldNames, List<String> kinds) {
        GatewayGaps gaps = new GatewayGaps(language);
        List<String> sent = find(SENDS + LITERAL, source);
        gaps.note("lacks operation", description.names("operation"), sent);
        gaps.note("adds operation", sent, description.names("operation"));
        gaps.note("lacks notification", description.names("notification"), find("method =+ " + LITERAL, source));

        List<Field> fields = kinds.stream()
                .flatMap(kind -> description.names(kind).stream().map(name -> kind + " " + name))
                .flatMap(this::fieldsWithin)
                .toList();
        List<String> words = fields.stream()
                .flatMap(field -> description.lines("enum " + field.type(), "word").stream())
                .toList();
        gaps.note("lacks field", fields.stream().map(Field::name).toList(), fieldNames);
        gaps.note("lacks word", words, find(LITERAL, source));

        // A package passes on every code of the gateway, so it cannot lack one.
        List<String> codes = Stream.of("code", "call")
                .flatMap(keyword -> description.lines("errors", keyword).stream())
                .map(line -> line.split(" ", 2)[0])
                .toList();
        gaps.note("adds code", find(NAMES_CODE + LITERAL, source), codes);
        return gaps;
    }

    /** Returns the fields of a section, and those of their types at any depth. */
    private Stream<Field> fieldsWithin(String section) {
        List<Field> own = Stream.of("param", "result", "item", "field")
                .flatMap(keyword -> description.fields(section, keyword).stream())
                .toList();
        Stream<Field> nested = own.stream()
                .flatMap(field -> field.alternatives().stream())
                .flatMap(type -> fieldsWithin("value " + type.replaceAll("[\\[\\]]", "")));
        return Stream.concat(own.stream(), nested);
    }

    /** Joins the files of a package, without its aids for tests, whose fakes could hide a gap. */
    private static String read(String language, String extension) throws IOException {
        StringBuilder source = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("../sdk", language, "src"))) {
            for (Path file : files.toList()) {
                if (file.toString().endsWith(extension) && !file.toString().matches(".*(test|fake).*")) {
                    source.append(Files.readString(file));
                }
            }
        }
        return source.toString();
    }

    private static List<String> find(String pattern, String source) {
        return Pattern.compile(pattern)
                .matcher(source)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
