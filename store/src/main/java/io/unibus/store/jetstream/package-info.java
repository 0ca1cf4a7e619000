/**
 * The store of a cluster, in five replicated JetStream KV buckets. Views in memory follow the buckets of rooms and users. Reads are
 * served from these views, behind a read barrier: they never return state that a quorum has not confirmed.
 *
 * <p>Each round trip of a change leads to a bucket's leader and its quorum. An unencrypted change takes one, the room's
 * record. An encrypted one takes two, the sealed keys first; a rekey of more than 999 members takes three. A signed
 * change first reads the last link from any replica, unless this node wrote it. Last, the node waits until its own view
 * has the record. A write without an answer is sent again after each quarter of {@code --op-timeout}; a read behind a
 * read barrier resolves an unknown outcome.
 *
 * <p>The {@code Reconciler} on each node completes or removes the unfinished changes of nodes that died.
 *
 * <p><b>A room is one record, and a refusal is looked up.</b> Nothing is atomic across buckets, and a node may die
 * between any two writes. A deposed leader may refuse a compare-and-set that the real leader accepts, and its refusal
 * can arrive first.
 *
 * <ul>
 *   <li><em>The room's record contains the members.</em> A change is one compare-and-set, and a reader needs one read
 *       barrier. Each record is decoded before it is written.
 *   <li><em>Records that must agree are one atomic batch</em>: a subject's reservation or a link, and last the room's
 *       record.
 *   <li><em>Sealed keys are written before the record that points at them</em>, in a set with a random name, so
 *       concurrent rekeys never mix. The repair removes sets that no record names.
 *   <li>*{@code UNIBUS_members} and {@code UNIBUS_rooms_by_member} are projections* for tools, written after the commit
 *       and repaired about once an hour.
 *   <li><em>Every refusal is an unknown outcome</em>, which a read behind a read barrier resolves. If the previous
 *       record is still there, the node writes it again, so that the refused write can never be applied.
 *   <li>*The committing write is sent within twice {@code --op-timeout}*, plus 2 ms a key, or not at all: a pause can
 *       outdate a decision.
 * </ul>
 *
 * <p>Rejected alternatives: <em>A delta that is rolled forward into other buckets</em>, or <em>pages of members</em>: a
 * change spans several keys, each with its own repair. <em>A new member's sealed key in the record</em>: one round trip
 * less, but twice the size.
 *
 * <p>An invitation writes all members, so filling a room is quadratic. A room has as many members as one rekey request
 * has space for keys; a record has space for 17,000, for imports.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>In the buckets, only the room record counts: keys that it does not name and links beyond its head do not belong
 *       to the room, and the buckets of members and of rooms by member only copy it.
 *   <li>After its bucket was replaced by another, a view answers no more reads.
 *   <li>A view applies the sequences of its bucket in order and without gaps, or answers no reads.
 *   <li>No entry is read from a replica that is known to be damaged. A view can be discarded at any moment, so whatever
 *       removes an entry reads the view under a confirmation that is still current afterwards.
 * </ul>
 */
@NullMarked
package io.unibus.store.jetstream;

import org.jspecify.annotations.NullMarked;
