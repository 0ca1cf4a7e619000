package io.unibus.mcp.rooms;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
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
    private final Map<String, Tool> tools = new HashMap<>();

    ToolCatalog(RoomAccess access, boolean allowsSignals) {
        DirectoryTools directory = new DirectoryTools(access);
        MessageTools messages = new MessageTools(access);
        ServiceTools services = new ServiceTools(access);
        ValueTools values = new ValueTools(access);
        tools.put("rooms", (arguments, clock) -> directory.rooms());
        tools.put("who", (arguments, clock) -> directory.who(arguments));
        tools.put("send", (arguments, clock) -> messages.send(arguments));
        tools.put(
                "read",
                (arguments, clock) -> arguments.optionalText("job_id").isPresent()
                        ? services.readJob(arguments, clock)
                        : messages.read(arguments, clock));
        tools.put("call", services::call);
        tools.put("submit_job", services::submitJob);
        tools.put("list_values", (arguments, clock) -> values.list(arguments));
        tools.put("get_value", (arguments, clock) -> values.get(arguments));
        tools.put("put_value", (arguments, clock) -> values.put(arguments));
        tools.put("delete_value", (arguments, clock) -> values.delete(arguments));
        if (allowsSignals) {
            tools.put("signal_job", (arguments, clock) -> services.signalJob(arguments));
        }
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
        return descriptions.array("tools").stream()
                .map(JsonMap.class::cast)
                .filter(tool -> tools.containsKey(tool.requiredText("name")))
                .toList();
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
