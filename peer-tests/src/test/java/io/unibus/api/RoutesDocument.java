package io.unibus.api;

import io.unibus.api.GatewayDescription.Line;
import io.unibus.api.GatewayDescription.Query;
import io.unibus.client.ApiList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Writes the gateway's {@code routes.txt}. That is an {@link ApiList}, so the committed one remembers what was released. */
final class RoutesDocument {
    private RoutesDocument() {}

    static String of(GatewayDescription description) {
        StringBuilder text = new StringBuilder("# Generated from api/gateway.txt, whose head says how. Do not edit.\n");
        for (String operation : description.names("operation")) {
            Line route = description.only("operation " + operation, "route");
            text.append("\n" + operation + "\n  " + route.version() + " " + route.text() + "\n");
            for (Query query : description.queries("operation " + operation)) {
                text.append("  " + query.line().version() + " " + query.name() + " " + queryType(query.type()) + "\n");
            }
        }
        return text.toString();
    }

    /** Returns the released routes and names in queries that the next document has lost or changed. */
    static List<String> breaks(String committed, String next) {
        SortedMap<String, SortedSet<String>> routes = new TreeMap<>();
        ApiList.parse(next).versions().forEach((name, lines) -> routes.put(name, new TreeSet<>(lines.keySet())));
        return ApiList.parse(committed).breaks(routes);
    }

    private static String queryType(String type) {
        return switch (type) {
            case "integer", "boolean" -> type;
            case "number", "map", "[integer]", "[number]", "[boolean]" ->
                throw new AssertionError("A query cannot carry the type " + type + ": use a body of fields");
            default -> type.startsWith("[") ? "strings" : "string";
        };
    }
}
