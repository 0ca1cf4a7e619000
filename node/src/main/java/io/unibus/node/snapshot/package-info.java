/** A node's store and histories as the source and the target of snapshots. */
@NullMarked
package io.unibus.node.snapshot;

import org.jspecify.annotations.NullMarked;
