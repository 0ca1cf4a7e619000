/** The damage to this node's own streams: how it is found while no server runs, how it is remembered, and how it is set aside. */
@NullMarked
package io.unibus.node.disk;

import org.jspecify.annotations.NullMarked;
