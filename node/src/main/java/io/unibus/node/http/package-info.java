/**
 * The HTTP control plane: routes, limits, problems, health and the console.
 *
 * <p>Threads: I/O threads never block. More workers gain little on two cores, and 128 can cost a node its quorum.
 */
@NullMarked
package io.unibus.node.http;

import org.jspecify.annotations.NullMarked;
