/**
 * The histories of rooms: JetStream streams in the account {@code HISTORY}, which the nodes create and read for
 * members.
 *
 * <p>Peers have no access to the streams. Messages that a member publishes are exported to this account, and stored
 * messages are republished to the members.
 *
 * <p><b>Histories are kept in an account without peers.</b> Whoever reads from a stream chooses the subject of the
 * response, and whoever publishes chooses that of the acknowledgement: with either right, a member of one room can
 * publish in another. So the streams are in an account {@code HISTORY} that only nodes log in to. Members publish on
 * {@code _W.<room>}; the stream republishes to {@code _L.<room>}, which is the receipt. Nodes read for members, by
 * direct gets. Members may set any header, so streams allow no deletion, rollup or lifetime of single messages.
 * Only a request of a node purges a stream.
 *
 * <p>Despite {@code no_ack}, a stream answers when its queue is full, and in a cluster to a duplicate. So messages
 * reach it through two service imports ({@code OneWayLink}), which replace the reply subject; the account between them
 * discards answers.
 *
 * <p>Rejected alternatives: <em>A secret prefix</em>: tracing shows it, and answers still reach {@code $JS.API}. <em>A
 * consumer for each member</em>: it is silent for half a minute when its server dies. <em>Messages in the store of the
 * control plane</em>: a second log, and slower.
 *
 * <p>Each history is a Raft group. A message can be dropped while its server reloads, and is then sent again.
 */
@NullMarked
package io.unibus.streams.history;

import org.jspecify.annotations.NullMarked;
