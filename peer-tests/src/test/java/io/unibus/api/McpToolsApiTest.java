package io.unibus.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.client.ApiList;
import io.unibus.client.ApiManual;
import io.unibus.client.ClientListener;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnreachableException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.mcp.rooms.RoomsServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Holds the tools of {@code mcp rooms} that their guide shows to their committed list. A model reads the arguments and
 * results from the server, so those count only where the guide names them.
 */
final class McpToolsApiTest {
    private static final String REQUEST = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tools/list\"}";

    @Test
    void toolsKeepWhatWasReleasedAndAreListed() throws IOException {
        SortedMap<String, SortedSet<String>> api = new TreeMap<>();
        for (JsonMap tool : offeredTools()) {
            SortedSet<String> lines = new TreeSet<>(Set.of("is a tool"));
            describe(tool, "inputSchema", "takes ", lines);
            describe(tool, "outputSchema", "has ", lines);
            api.put(tool.requiredText("name"), lines);
        }
        ApiManual guide = ApiManual.parse(Files.readString(Path.of("../docs/guides/mcp.md")), "none", "");

        ApiList.assertListed("mcp-tools.txt", api, guide.shownOf(api));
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

    /** Adds a line for each property of one of the tool's schemas. */
    private static void describe(JsonMap tool, String schema, String prefix, Set<String> lines) {
        JsonMap properties =
                tool.object(schema).orElseThrow().object("properties").orElse(Json.object());
        properties
                .fields()
                .forEach((name, property) ->
                        lines.add(prefix + name + ": " + ((JsonMap) property).requiredText("type")));
    }
}
