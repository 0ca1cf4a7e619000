/** Sends requests to one HTTP/1 server, and streams both directions at once. Apache HttpCore reads and writes the messages. */
@NullMarked
package io.unibus.gateway.forward;

import org.jspecify.annotations.NullMarked;
