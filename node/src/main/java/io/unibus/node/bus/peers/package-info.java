/** Lists the peers on the bus: the logins at this node, and the exchange of their lists between nodes. */
@NullMarked
package io.unibus.node.bus.peers;

import org.jspecify.annotations.NullMarked;
