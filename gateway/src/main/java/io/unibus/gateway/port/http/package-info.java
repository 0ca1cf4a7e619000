/**
 * HTTP through a room, with one call for each request. {@code HttpListener} is the caller's end, and {@code HttpPortExposure} the
 * server's. The server's end trusts nothing that the other has checked, since any member can make such a call.
 *
 * <p>The listener reads plain sockets with HttpCore. Unlike an exchange of Undertow, those allow one thread to read a request while
 * another writes its response, and they keep the order of the headers.
 */
@NullMarked
package io.unibus.gateway.port.http;

import org.jspecify.annotations.NullMarked;
