/** The bus on the HTTP port: NATS over WebSocket at {@code /bus}, spliced to the child's listener on loopback. */
@NullMarked
package io.unibus.node.http.bus;

import org.jspecify.annotations.NullMarked;
