/**
 * The compact form in which a node of a cluster keeps all rooms and users in memory. It never leaves the process, so it
 * can change with any version.
 *
 * <p><b>Views keep their records packed.</b> As Java objects, a membership takes 0.5 KiB, and the launcher's heap
 * should hold a million. So a view keeps each record as bytes, and decodes it for each read. Members are rows of equal
 * length, so a read decodes only the one it needs.
 *
 * <p>Rejected alternatives: <em>A cache of decoded rooms</em>: a miss takes time in proportion to the room.
 *
 * <p>Code that visits all memberships must not keep an object for each.
 */
@NullMarked
package io.unibus.store.packed;

import org.jspecify.annotations.NullMarked;
