/**
 * The records of the control plane: the rules by which rooms and users change, and the {@link io.unibus.store.Store} that keeps them.
 * The rules are pure functions of a {@link io.unibus.store.RoomState}. A store commits their result by compare-and-set on the revision
 * of that state.
 *
 * <p>A revision is the place of a record in the order of all changes of its store.
 *
 * <p>The invariants of both stores:
 *
 * <ul>
 *   <li>A room has at least one owner, and {@code owner} is the one who joined first.
 *   <li>Epochs of a room are 1, 2, 3, ...; the sealed keys of one epoch all come from one rekey, and none ever changes.
 *   <li>In an encrypted room that does not require a rekey, exactly the members have a key of the current epoch.
 *   <li>Once there has been an active admin, there always is one.
 *   <li>No two users have the same handle, whatever its case, except in a store of release 0.0.
 *   <li>A room's links are 1, 2, 3, ... up to its head, each with the hash of the previous one; none ever changes, and
 *       a change and its link are stored together or not at all.
 * </ul>
 *
 * <p>To add a field to a room:
 *
 * <ol>
 *   <li>A component of {@code protocol.Room}, whose JSON is that of HTTP, buckets and snapshots. Leave it out of the
 *       JSON while it is empty: then records without it are still read. Older nodes refuse a stored room that has it,
 *       so it may be set only once {@code bootstrap.health.RecordGate} allows it. Describe it in
 *       {@code docs/openapi.yaml}. Snapshots and migration carry the whole {@code Room} and need no change. The nodes
 *       of a cluster keep the room in {@code store.packed.PackedRoom}: add the field to {@code writeState} and
 *       {@code readState}, and give it a value in {@code PackedRecordsTest}. {@code store.NewRoom#decide} gives the
 *       first value; {@code RoomState} and {@code MillisPrecision} copy rooms and must pass it on.
 *   <li>In SQLite a column: a new step at the end of the migrations in {@code store.sqlite.SqliteSchema}.
 *       {@code migrateOnce} must skip the step if the column exists, as it does with {@code FOLDED_HANDLES}, since an
 *       older node that still runs can reset the version. In {@code RoomRows}, append the column to
 *       {@code ROOM_COLUMNS} and read it in {@code room}, which moves {@code revision} in {@code find} by one position;
 *       write it in {@code insertRoom} and, if it can change, in {@code commit}. Add a case like
 *       {@code historyOfARoomIsKept} to {@code StoreContract}. {@code SqliteSchema#asCurrent} gives it as NULL for
 *       older schemas. {@code EarlierSchema}, in the tests, must drop the column.
 *   <li>If the audit log is to tell of its changes: {@code store.StateDifference}, and the trigger
 *       {@code rooms_changed}, dropped and created again in the same step. {@code EarlierSchema} must then put the
 *       earlier trigger back before it drops the column.
 *   <li>{@code Room} in {@code docs/openapi.yaml}. A member's own list of rooms shows {@code MemberRoom} and
 *       {@code client.RoomRef}; the tables of the command line are in {@code RoomCommand}.
 *   <li>If the creator sets it: {@code CreateRoomRequest} and {@code CreateRoom} in {@code docs/openapi.yaml},
 *       {@code store.NewRoom#decide}, {@code client.Rooms#create} with {@code SignedChanges#create}, and
 *       {@code RoomCommand.Create}.
 *   <li>If owners change it: a rule, a route and a method of {@code client.Rooms}. {@code node.control.LinkCheck}
 *       refuses changes of an encrypted room without a signed link. Either {@code ControlPlane} does not call it for
 *       the new change, and then a node can forge the field; or the link has the field, which is a new version of its
 *       form: {@code LinkContent}, {@code ChainTransition}, the vectors, {@code docs/internals/crypto.md} and
 *       {@code client/src/test/interop}.
 *   <li>Compile all modules once: tests and benchmarks make rooms too.
 * </ol>
 *
 * <p><b>Rules decide, stores commit.</b> Two stores must behave alike: SQLite, where a transaction spans everything,
 * and KV buckets, where nothing is atomic across buckets. So rules and permissions are pure functions of a
 * {@code RoomState}, the room and its members at one revision. A store commits the resulting {@code RoomChange} by
 * compare-and-set on that revision.
 *
 * <p>There is one copy of the rules, tested without I/O. Concurrent changes of a room are decided again, not queued.
 * Each change reads all members.
 *
 * <p><b>No invitation while a rekey is required.</b> A member who leaves an encrypted room still has its key. Invited
 * again in the same epoch, it would get a second sealed key, and sealed keys never change. So invitations get 409
 * {@code rekey-required} until the room is rekeyed. {@code unibus room remove} rekeys in the same step.
 *
 * <p>There is one sealed key per room, epoch and endpoint. After a member has left, an invitation needs one more
 * command.
 */
@NullMarked
package io.unibus.store;

import org.jspecify.annotations.NullMarked;
