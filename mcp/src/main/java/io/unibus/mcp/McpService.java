package io.unibus.mcp;

import io.unibus.client.call.InstanceInfo;
import io.unibus.protocol.MalformedException;
import java.util.regex.Pattern;

/**
 * An MCP server as a service of a room. The form is a part of the service's name, so no call reaches an end that speaks the other.
 *
 * @param name as its users write it
 */
public record McpService(String name, Form form) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,48}");

    /** The transports of MCP. */
    public enum Form {
        STDIO,
        HTTP
    }

    /** @throws MalformedException when the name has another form */
    public McpService {
        if (!NAME.matcher(name).matches()) {
            throw new MalformedException("name", "must be 1 to 48 characters of A-Z a-z 0-9 . _ -");
        }
    }

    /** Returns the name that calls use, and {@code unibus who} shows. */
    public String service() {
        return (form == Form.STDIO ? "mcp/" : "mcp-http/") + name;
    }

    McpService inOtherForm() {
        return new McpService(name, form == Form.STDIO ? Form.HTTP : Form.STDIO);
    }

    boolean isOfferedBy(InstanceInfo instance) {
        return instance.services().stream()
                .anyMatch(offered -> !offered.takesJobs() && offered.name().equals(service()));
    }
}
