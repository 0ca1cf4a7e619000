/** The host of a node: data directory with its lock, host names and worker threads. */
@NullMarked
package io.unibus.node.host;

import org.jspecify.annotations.NullMarked;
