/**
 * Serves HTTP to programs on this machine only, and gives each handler a blocking {@link
 * io.unibus.gateway.loopback.Exchange}. No other package of the gateway or the MCP bridge knows Undertow.
 */
@NullMarked
package io.unibus.gateway.loopback;

import org.jspecify.annotations.NullMarked;
