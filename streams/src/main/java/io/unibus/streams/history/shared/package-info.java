/**
 * Histories that share a stream, called a shard. A room's record in the store names its shard, which never changes.
 *
 * <ol>
 *   <li>The server of a publisher passes the message to its own node.
 *   <li>The node's {@code HistorySequencer} gives it the next position, and appends it to the room's subject in the shard. The write
 *       expects the last record that the node knows, so of two nodes that choose one position, only one succeeds.
 *   <li>The shard republishes the record to all nodes. Each notes the new head in its {@code SharedIndex}. The writer publishes the
 *       receipt to the peers of all nodes, in the {@code ReceiptOrder}.
 * </ol>
 *
 * <p>Each record has its time and the room's running sum of bytes, so a read applies the room's limits exactly. The {@code
 * SharedKeeper} purges later. It never purges the last record of a room that exists: a marker without a message keeps the position.
 *
 * <p>Rejected alternatives: <em>Peers write to the shard</em>: positions are sparse, and the ids of rooms collide. <em>Limits of the
 * stream</em>: they evict other rooms, and an empty subject begins anew. <em>Idle streams are parked</em>: sealing a stream is no
 * barrier for writes.
 */
@NullMarked
package io.unibus.streams.history.shared;

import org.jspecify.annotations.NullMarked;
