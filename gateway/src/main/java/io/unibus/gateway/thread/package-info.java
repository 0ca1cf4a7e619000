/** The thread factory of the gateway, the MCP bridge and the commands. */
@NullMarked
package io.unibus.gateway.thread;

import org.jspecify.annotations.NullMarked;
