package io.unibus.mcp;

import io.unibus.client.call.CallHandler;

/** An MCP server that answers the calls of a room. Thread-safe; closed by its creator, once its offer is withdrawn. */
public interface ExposedServer extends CallHandler, AutoCloseable {
    /** Ends the calls that run, and releases what they hold. */
    @Override
    void close();
}
