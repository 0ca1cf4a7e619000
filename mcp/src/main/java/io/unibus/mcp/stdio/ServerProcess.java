package io.unibus.mcp.stdio;

import io.unibus.client.call.InstanceInfo;
import java.io.IOException;

/**
 * The process of an MCP server, for one client.
 *
 * @param end ends it with all that it has started, and waits for that, also on an interrupted thread
 */
public record ServerProcess(Process process, Runnable end) implements AutoCloseable {
    /** Starts the processes of a server. */
    @FunctionalInterface
    public interface Starter {
        ServerProcess startFor(InstanceInfo client) throws IOException;
    }

    @Override
    public void close() {
        end.run();
    }
}
