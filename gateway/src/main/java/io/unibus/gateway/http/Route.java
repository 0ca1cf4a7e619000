package io.unibus.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The HTTP form of one operation. The variables of its path, its query and its body together are the operation's params.
 *
 * @param query the names that the query may have, with their types
 */
public record Route(String method, String path, String operation, Body body, Map<String, QueryType> query) {
    /** The meanings of a request's body. */
    public enum Body {
        NONE,
        /** An object of further params. */
        FIELDS,
        /** Content, also if it is empty. */
        CONTENT,
        /** Content, unless it is empty and has no type. */
        OPTIONAL_CONTENT
    }

    /** The types of the values in a query. */
    public enum QueryType {
        STRING,
        /** An array, whose elements are separated by commas or given one by one. */
        STRINGS,
        INTEGER,
        BOOLEAN
    }

    /** All routes, from the resource {@code routes.txt}, which is generated from {@code api/gateway.txt}. */
    public static final List<Route> ALL = load();

    private static List<Route> load() {
        try (InputStream table = Objects.requireNonNull(Route.class.getResourceAsStream("routes.txt"))) {
            return Arrays.stream(new String(table.readAllBytes(), UTF_8).split("\n\n", -1))
                    .filter(paragraph -> !paragraph.startsWith("#"))
                    .map(Route::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses the lines {@code OPERATION} and {@code VERSION METHOD PATH BODY}, and any number of {@code VERSION NAME TYPE}. */
    private static Route parse(String paragraph) {
        List<String[]> lines =
                paragraph.lines().map(line -> line.strip().split(" ", -1)).toList();
        Map<String, QueryType> query = new LinkedHashMap<>();
        for (String[] words : lines.subList(2, lines.size())) {
            query.put(words[1], QueryType.valueOf(constantName(words[2])));
        }
        String[] route = lines.get(1);
        Body body = Body.valueOf(constantName(route[3]));
        return new Route(route[1], route[2], lines.get(0)[0], body, Collections.unmodifiableMap(query));
    }

    private static String constantName(String word) {
        return word.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the variables of the path, if the decoded segments of a request's path fit it. */
    Optional<JsonMap> match(List<String> segments) {
        String[] pattern = path.split("/", -1);
        if (pattern.length != segments.size()) {
            return Optional.empty();
        }
        JsonMap variables = Json.object();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].startsWith("{") && !segments.get(i).isEmpty()) {
                variables = variables.with(pattern[i].substring(1, pattern[i].length() - 1), segments.get(i));
            } else if (!pattern[i].equals(segments.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
