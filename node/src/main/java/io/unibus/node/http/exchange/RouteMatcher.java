package io.unibus.node.http.exchange;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the routes of a path. Compares segment by segment, so that an additional slash makes another path. */
public final class RouteMatcher {
    private final List<Path> paths;

    public RouteMatcher(List<Route> routes) {
        Map<String, Map<String, Route>> byTemplate = new LinkedHashMap<>();
        for (Route route : routes) {
            byTemplate
                    .computeIfAbsent(route.template(), template -> new TreeMap<>())
                    .put(route.method(), route);
        }
        this.paths = byTemplate.entrySet().stream()
                .map(entry -> new Path(entry.getKey(), segments(entry.getKey()), entry.getValue()))
                .toList();
    }

    /**
     * The routes of a path.
     *
     * @param byMethod the routes by HTTP method
     * @param parameters the values of the template's parameters, by name
     */
    public record Match(String template, Map<String, Route> byMethod, Map<String, String> parameters) {}

    private record Path(String template, List<String> segments, Map<String, Route> byMethod) {
        boolean matches(List<String> asked) {
            if (segments.size() != asked.size()) {
                return false;
            }
            for (int i = 0; i < asked.size(); i++) {
                String segment = segments.get(i);
                if (isParameter(segment) ? asked.get(i).isEmpty() : !segment.equals(asked.get(i))) {
                    return false;
                }
            }
            return true;
        }

        Match with(List<String> asked) {
            Map<String, String> parameters = new HashMap<>();
            for (int i = 0; i < asked.size(); i++) {
                String segment = segments.get(i);
                if (isParameter(segment)) {
                    parameters.put(segment.substring(1, segment.length() - 1), decode(asked.get(i)));
                }
            }
            return new Match(template, byMethod, parameters);
        }

        /** Decodes escapes such as {@code %3A}; Undertow has refused invalid ones. */
        private static String decode(String segment) {
            return segment.indexOf('%') < 0
                    ? segment
                    : URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        }

        private static boolean isParameter(String segment) {
            return segment.startsWith("{");
        }
    }

    /** @param path as it was sent, with its escapes, which only the values of parameters may have */
    public Optional<Match> find(String path) {
        List<String> asked = segments(path);
        for (Path candidate : paths) {
            if (candidate.matches(asked)) {
                return Optional.of(candidate.with(asked));
            }
        }
        return Optional.empty();
    }

    private static List<String> segments(String path) {
        return List.of(path.split("/", -1));
    }
}
