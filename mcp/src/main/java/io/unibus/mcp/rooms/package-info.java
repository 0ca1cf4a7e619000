/**
 * The MCP server that offers rooms as tools. {@link io.unibus.mcp.rooms.RoomsServer} speaks the protocol, {@code tools.json}
 * describes the tools to a model, and the classes named {@code ...Tools} run them.
 *
 * <p>Each call of a tool has a thread {@code mcp-tool}, which a cancellation interrupts. The threads {@code mcp-rooms} connect and
 * join rooms for all calls, so no cancellation reaches them. {@code mcp-progress} reports progress, and ends overdue calls.
 */
@NullMarked
package io.unibus.mcp.rooms;

import org.jspecify.annotations.NullMarked;
