package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The tools: their descriptions in {@code tools.json}, and the code that runs each. Thread-safe. */
final class ToolCatalog {
    /** Runs a tool, and returns its {@link ToolResult}. */
    private interface Tool {
        JsonMap run(ToolArguments arguments, ToolClock clock) throws InterruptedException;
    }

    private final JsonMap descriptions = load();
    private final Map<String, Tool> tools;

    ToolCatalog(RoomAccess access) {
        DirectoryTools directory = new DirectoryTools(access);
        MessageTools messages = new MessageTools(access);
        ServiceTools services = new ServiceTools(access);
        tools = Map.of(
                "rooms", (arguments, clock) -> directory.rooms(),
                "who", (arguments, clock) -> directory.who(arguments),
                "send", (arguments, clock) -> messages.send(arguments),
                "read",
                        (arguments, clock) -> arguments.optionalText("job_id").isPresent()
                                ? services.readJob(arguments, clock)
                                : messages.read(arguments, clock),
                "call", services::call,
                "submit_job", services::submitJob);
    }

    private static JsonMap load() {
        try (InputStream file = Objects.requireNonNull(ToolCatalog.class.getResourceAsStream("tools.json"))) {
            return (JsonMap) Json.parse(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String instructions() {
        return descriptions.requiredText("instructions");
    }

    List<JsonMap> list() {
        return descriptions.array("tools").stream().map(JsonMap.class::cast).toList();
    }

    List<String> names() {
        return list().stream().map(tool -> tool.requiredText("name")).toList();
    }

    /** Runs one of the {@link #names}, and returns its result, also if it fails. */
    JsonMap run(String name, JsonMap arguments, ToolClock clock) throws InterruptedException {
        JsonMap schema = list().get(names().indexOf(name)).object("inputSchema").orElseThrow();
        try {
            return Objects.requireNonNull(tools.get(name)).run(new ToolArguments(arguments, schema), clock);
        } catch (RuntimeException e) {
            return ToolResult.failure(e);
        }
    }
}
