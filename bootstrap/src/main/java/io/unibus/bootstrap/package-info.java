/**
 * Opens the replicated store on a cluster: decides which nodes may join with the data that they have, and creates the
 * buckets within a time limit. {@code io.unibus.bootstrap.health} monitors the cluster from then on. A peer is another
 * node here, not a client of the bus.
 *
 * <p>The rules for joining:
 *
 * <ul>
 *   <li>a node that has served joins when a majority runs with its data;
 *   <li>an empty node joins a cluster that has just written to every bucket without it;
 *   <li>a further node waits while an absent member would make the quorum depend on it;
 *   <li>a cluster is created when all nodes hear each other and none has served, or with {@code --new-cluster};
 *   <li>its founders give it a name that no cluster had before, and an empty node learns that from its configured routes;
 *   <li>a node exits and changes nothing if another one has recorded its removal;
 *   <li>a node exits and changes nothing if empty nodes outnumber it, or the majority lacks its last recorded write;
 *   <li>before there is a quorum, only as many older disks join as the newest need for a majority.
 * </ul>
 */
@NullMarked
package io.unibus.bootstrap;

import org.jspecify.annotations.NullMarked;
