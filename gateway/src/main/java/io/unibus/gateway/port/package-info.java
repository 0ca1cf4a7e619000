/** Ports through a room: their names, the choice of the instance that serves a listener, and TCP with one call for each connection. */
@NullMarked
package io.unibus.gateway.port;

import org.jspecify.annotations.NullMarked;
