/**
 * Monitors a running cluster: exchanges heartbeats, keeps the number of replicas, reports the isolation of this node, and
 * hands over the leaderships of a server with a slow link or a missing route. Nothing here stops a server.
 *
 * <p>A node whose routes all stand is never isolated, since the other nodes can close its revoked connections. Without a
 * confirmed write, the route ports of the others decide:
 *
 * <ul>
 *   <li>A refused connection means that the host is up and its server is not: that node is part of no majority. A firewall can
 *       refuse too, so a node without routes to a majority advises its peers to look for a better one.
 *   <li>If a majority accepts no connection, the node is isolated at once. A busy host still accepts them.
 *   <li>Any other missing route counts after 10 s: a paused server, a load balancer, a name that does not resolve, or a cut
 *       of only some paths.
 * </ul>
 *
 * <p>Two nodes without a route between them can both have confirmed writes. One of them then yields its peers to the others.
 */
@NullMarked
package io.unibus.bootstrap.health;

import org.jspecify.annotations.NullMarked;
