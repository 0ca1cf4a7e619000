/**
 * The calls of a room. A {@code CallSide} is one end of one call, a {@code CallChannel} joins two instances, and {@code
 * RoomCalls} holds everything together. All state is guarded by the room's {@code CallLock}.
 *
 * <p><b>Calls go between two instances, unsigned.</b> Each run of a client in a room announces an X25519 key in a
 * signed frame. Calls are encrypted with a key of the two instances, and travel between their inboxes. The caller picks
 * the worker. Whoever makes something due seals and sends it, and jnats' reader opens it, so a call wakes no more
 * threads than a bare request. A sender without progress sends a small probe, and repeats parts only if the answer
 * misses some.
 *
 * <p>Rejected alternatives: <em>A signature for each frame</em>: it limits small calls to a fiftieth of bare NATS.
 * <em>The room's key</em>: every member could read a call with the node's help. <em>Queue groups</em>: any member can
 * join one, and swallow or copy requests. <em>Repeating after a time-out</em>: on a slow network the repeats would
 * crowd out new parts.
 *
 * <p>A reply cannot be proven to a third party. A first call takes a question to the room and two signatures more. A
 * caller knows only its own load, and learns that of others by {@code busy}.
 */
@NullMarked
package io.unibus.client.internal.call;

import org.jspecify.annotations.NullMarked;
