/**
 * The calls of a room. A {@code CallSide} is one end of one call, a {@code CallChannel} joins two instances, and {@code
 * RoomCalls} holds everything together. All state is guarded by the monitor of the room's {@code PresenceClock}.
 */
@NullMarked
package io.unibus.client.internal.call;

import org.jspecify.annotations.NullMarked;
