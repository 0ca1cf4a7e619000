/**
 * The client library for peers: identities, rooms and their end-to-end encryption. To publish and subscribe, begin with
 * {@link io.unibus.client.UnibusClient}; to manage rooms only, with {@link io.unibus.client.Rooms}:
 *
 * <pre>{@code
 * Identity me = Identity.load(Path.of("bot.key")); // made once with Identity.create or `unibus identity new`
 * ControlPlaneClient client = ControlPlaneClient.of(URI.create("http://127.0.0.1:8420"), me);
 * Rooms rooms = new Rooms(client, me);
 *
 * Room room = rooms.create(Optional.of(new Subject("builds.nightly")), RoomPolicy.DEFAULT);
 * rooms.invite(room.roomId(), Endpoint.parse("UA..."), MemberRole.MEMBER);
 * for (Member member : client.members(room.roomId())) {
 *     System.out.println(member.endpoint() + " " + member.role());
 * }
 * rooms.remove(room.roomId(), Endpoint.parse("UA...")); // and rekeys in the same step
 * }</pre>
 *
 * <p>Further failures, and what to do about them:
 *
 * <ul>
 *   <li>{@code OutboxFullException}: the outbox is full. Publish less, or wait for receipts.
 *   <li>{@code MessageDroppedException}: the message was dropped for newer ones, or could not be sealed. Publish it
 *       again, if it still matters.
 *   <li>{@code ClientClosedException}: the client is closed, this identity is no longer a member, or the room was
 *       deleted; the message says which. Nothing, or connect again.
 *   <li>{@code RevokedException}: the identity is not on the allowlist, or was revoked; {@code run()} throws it. Ask an
 *       admin; a revoked identity stays revoked.
 *   <li>{@code AmbiguousRoomException}: the node names a room for a subject, and another one was verified under that
 *       subject before; or a name is the id of one room and the subject of another. Give the id of the room that is
 *       meant, as the message says.
 *   <li>{@code StateDirectoryException}: another process reads from the same saved position; or the state directory
 *       is damaged or open to others. End the other process; restore the directory with
 *       the seed; or begin with a new one, which trusts each room as first seen.
 *   <li>{@code OutdatedLibraryException}: the class path has a jnats or BouncyCastle that is too old; the message names
 *       the jar. Upgrade or exclude it.
 *   <li>{@code IdentityException}: the seed file is missing, open to others, or has no seed.
 *       {@code unibus identity new}, or {@code chmod 600}.
 *   <li>{@code UntrustedNodeException}: the node's certificate is not trusted. {@code trust(…)}; {@code unibus ca}
 *       prints the authority of {@code --tls auto}.
 *   <li>{@code SealingException}, {@code UnexpectedAnswerException}: a sealed key does not open, or a rollback has lost
 *       a removal; an answer has another form. Is the node of the same version? An owner can rekey.
 * </ul>
 */
@NullMarked
package io.unibus.client;

import org.jspecify.annotations.NullMarked;
