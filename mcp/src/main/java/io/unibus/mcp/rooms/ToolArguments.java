package io.unibus.mcp.rooms;

import io.unibus.gateway.json.JsonMap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The arguments of a call of a tool. The tool's input schema has their names, ranges and defaults. Immutable. */
final class ToolArguments {
    private static final int MAX_SMALL_BYTES = 64 << 10;

    private final JsonMap given;
    private final JsonMap properties;

    /** @throws ToolException when the schema does not have one of them */
    ToolArguments(JsonMap given, JsonMap schema) {
        this.given = given;
        this.properties = schema.object("properties").orElseThrow();
        Set<String> known = properties.fields().keySet();
        if (!known.containsAll(given.fields().keySet())) {
            throw new ToolException(
                    ToolException.INVALID_ARGUMENT,
                    known.isEmpty()
                            ? "This tool takes no arguments."
                            : "This tool takes only these arguments: " + String.join(", ", known));
        }
    }

    /** Returns a text that is required or has a default. */
    String text(String name) {
        return given.text(name).or(() -> schemaOf(name).text("default")).orElseGet(() -> given.requiredText(name));
    }

    /** Returns an optional text. An empty one counts as absent, since models fill in what they could leave out. */
    Optional<String> optionalText(String name) {
        return given.text(name).filter(text -> !text.isEmpty());
    }

    long integer(String name) {
        JsonMap schema = schemaOf(name);
        long least = schema.requiredInteger("minimum");
        long most = schema.requiredInteger("maximum");
        long value = given.integer(name).orElseGet(() -> schema.requiredInteger("default"));
        if (value < least || value > most) {
            throw new ToolException(
                    ToolException.INVALID_ARGUMENT, name + " must be from " + least + " to " + most + ".");
        }
        return value;
    }

    OptionalLong optionalInteger(String name) {
        return given.integer(name).isPresent() ? OptionalLong.of(integer(name)) : OptionalLong.empty();
    }

    /** Returns the bytes of a value or a signal. The client's own refusal would read like the failure of a service. */
    byte[] smallText(String name) {
        byte[] bytes = text(name).getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_SMALL_BYTES) {
            throw new ToolException(ToolException.INVALID_ARGUMENT, name + " has at most 64 KiB.");
        }
        return bytes;
    }

    Duration seconds(String name) {
        return Duration.ofSeconds(integer(name));
    }

    private JsonMap schemaOf(String name) {
        return properties.object(name).orElseThrow();
    }
}
