/** The host of a node: data directory with its lock, and host names. */
@NullMarked
package io.unibus.node.host;

import org.jspecify.annotations.NullMarked;
