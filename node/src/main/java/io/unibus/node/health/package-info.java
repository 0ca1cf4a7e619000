/** The health of a node and its cluster: the state of the histories, the verdict with its problems, and which node may stop. */
@NullMarked
package io.unibus.node.health;

import org.jspecify.annotations.NullMarked;
