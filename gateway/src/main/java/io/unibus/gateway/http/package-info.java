/** Offers the gateway's operations as HTTP routes, and its streams as server-sent events; see {@code openapi.yaml}. */
@NullMarked
package io.unibus.gateway.http;

import org.jspecify.annotations.NullMarked;
