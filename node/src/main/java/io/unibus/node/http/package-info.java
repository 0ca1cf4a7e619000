/**
 * The HTTP control plane: routes, limits, problems, health and the console.
 *
 * <p>Threads: I/O threads never block. A read of one record runs on them first, within {@code store.NonBlockingReads};
 * if the store would block, a worker starts it again. More workers gain little on two cores, and 128 can cost a node
 * its quorum.
 */
@NullMarked
package io.unibus.node.http;

import org.jspecify.annotations.NullMarked;
