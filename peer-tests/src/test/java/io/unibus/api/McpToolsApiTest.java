package io.unibus.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.ApiList;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.mcp.rooms.RoomsServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Compares the tools that {@code mcp rooms} offers with their committed list. Their descriptions are not API. */
final class McpToolsApiTest {
    private static final String REQUEST = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tools/list\"}";

    @Test
    void toolsKeepWhatWasReleasedAndAreListed() throws IOException {
        SortedMap<String, SortedSet<String>> api = new TreeMap<>();
        for (JsonMap tool : offeredTools()) {
            SortedSet<String> lines = new TreeSet<>();
            describe(tool.object("inputSchema").orElseThrow(), "takes ", ApiList.MUST_PASS, lines);
            describe(tool.object("outputSchema").orElseThrow(), "returns ", "always returns ", lines);
            api.put(tool.requiredText("name"), lines);
        }

        ApiList.assertListed("mcp-tools.txt", api);
    }

    private static List<JsonMap> offeredTools() throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Function<ClientListener, UnibusClient> noBus = listener -> {
            throw new UnreachableException("the list of tools needs no node");
        };
        try (RoomsServer server = new RoomsServer(noBus, List.of(), true, "test", output, line -> {})) {
            server.serve(new ByteArrayInputStream(REQUEST.getBytes(UTF_8)));
        }
        JsonMap response = (JsonMap) Json.parse(output.toByteArray());
        return response.object("result").orElseThrow().array("tools").stream()
                .map(JsonMap.class::cast)
                .toList();
    }

    /** Adds lines for the properties of a schema, with one prefix for all of them and another for the required ones. */
    private static void describe(JsonMap schema, String prefix, String required, Set<String> lines) {
        schema.texts("required").forEach(name -> lines.add(required + name));
        schema.object("properties").orElse(Json.object()).fields().forEach((name, value) -> {
            JsonMap property = (JsonMap) value;
            JsonMap element = property.object("items").orElse(property);
            String path = property.object("items").isPresent() ? name + "[]" : name;
            element.texts("enum").forEach(word -> lines.add(prefix + path + ": can be " + word));
            for (String keyword : List.of("type", "default", "minimum", "maximum")) {
                element.get(keyword).ifPresent(given -> lines.add(prefix + path + ": " + keyword + " " + given));
            }
            describe(element, prefix + path + ".", required + path + ".", lines);
        });
    }
}
