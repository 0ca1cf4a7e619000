/**
 * Carries MCP's Streamable HTTP through a room, with one call for each exchange. The call's body is a {@code RelayedRequestHead} on a
 * line, then the request's body. The first part of the reply is a {@code ResponseHead}, and the others are the response's body.
 */
@NullMarked
package io.unibus.mcp.http;

import org.jspecify.annotations.NullMarked;
