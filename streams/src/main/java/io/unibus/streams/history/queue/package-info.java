/**
 * What a node does for a queue: it stores checkpoints, finds frames, and trims the log. It reads nothing but the clear manifests.
 *
 * <p>Every decision is a compare-and-set of the queue's catalog, and no node takes a lock. The invariants are:
 *
 * <ul>
 *   <li>The log has every frame after the catalog's base, and a checkpoint stands at a base above 0.
 *   <li>The second stream has every frame up to the base that a checkpoint at the newest position pins.
 *   <li>A listed checkpoint has all its parts.
 * </ul>
 */
@NullMarked
package io.unibus.streams.history.queue;

import org.jspecify.annotations.NullMarked;
