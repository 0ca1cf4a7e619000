package io.unibus.bootstrap;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes up the routes of the servers n1, n2 and so on. */
public final class Meshes {
    private Meshes() {}

    public static List<String> names(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    }

    /** Returns the reports of all servers, with all routes but those given as "n1 n3". */
    public static RouteMap without(int size, String... gaps) {
        List<String> missing = List.of(gaps);
        Map<String, Set<String>> routes = new HashMap<>();
        for (String one : names(size)) {
            routes.put(
                    one,
                    names(size).stream()
                            .filter(other -> !other.equals(one))
                            .filter(other ->
                                    !missing.contains(one + " " + other) && !missing.contains(other + " " + one))
                            .collect(Collectors.toSet()));
        }
        return new RouteMap(routes);
    }

    /** Returns the reports that reach one server. */
    public static RouteMap seenBy(String server, RouteMap all) {
        Map<String, Set<String>> routes = new HashMap<>(all.byServer());
        routes.keySet()
                .removeIf(other ->
                        !other.equals(server) && !all.neighborsOf(server).contains(other));
        return new RouteMap(routes);
    }
}
