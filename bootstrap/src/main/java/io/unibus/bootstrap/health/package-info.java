/**
 * Monitors a running cluster: exchanges heartbeats, keeps the number of replicas, stops the server of an isolated node,
 * and restarts a server that accepts no writes.
 *
 * <p>When a peer counts as reachable:
 *
 * <ul>
 *   <li>A refused connection means that the host is up and its server is not: that peer works nowhere. An accepted one
 *       without a greeting, a paused server or a load balancer, counts as unreachable after 5 s; 10 s later the node
 *       tries its server again.
 *   <li>For a name that does not resolve, the last address counts: a partition often cuts off the name server too.
 *   <li>The server stays up if the majority of one of its buckets is on its side.
 * </ul>
 */
@NullMarked
package io.unibus.bootstrap.health;

import org.jspecify.annotations.NullMarked;
