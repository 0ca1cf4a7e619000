/** Tests of the process of a node: its stop, its limits, floods and bad input. */
@NullMarked
package io.unibus.cluster.node;

import org.jspecify.annotations.NullMarked;
