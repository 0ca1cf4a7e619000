/** The node's own connections to its nats-server, and its requests to the system account. */
@NullMarked
package io.unibus.node.bus.system;

import org.jspecify.annotations.NullMarked;
