/** Listeners, limits, filters and conduits: HTTP between the socket and a route. */
@NullMarked
package io.unibus.node.http.transport;

import org.jspecify.annotations.NullMarked;
