/**
 * Carries MCP's stdio transport through a room: one two-way call, and one process of the server, for each client.
 *
 * <p>Each direction of the call is a stream of bytes with a JSON-RPC message on each line. Empty lines are for the two ends alone:
 * the worker begins with one when its process has started, and the caller, which sends nothing before that, sends one every 2 s.
 */
@NullMarked
package io.unibus.mcp.stdio;

import org.jspecify.annotations.NullMarked;
