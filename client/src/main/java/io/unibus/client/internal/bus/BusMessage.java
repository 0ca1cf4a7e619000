package io.unibus.client.internal.bus;

import io.unibus.protocol.RoomHint;
import java.time.Instant;
import java.util.Optional;

/**
 * A message that the bus has delivered.
 *
 * @param id its {@code Nats-Msg-Id}; empty without one
 * @param position its place in a history; 0 without one
 * @param storedAt the time at which a history stored it, by the node's clock
 * @param changed the header of a {@link RoomHint}; empty without one
 */
@SuppressWarnings("ArrayRecordComponent")
public record BusMessage(
        String subject, String id, long position, Optional<Instant> storedAt, byte[] bytes, String changed) {

    /** Creates a message that is no hint, or names no rooms. */
    public BusMessage(String subject, String id, long position, Optional<Instant> storedAt, byte[] bytes) {
        this(subject, id, position, storedAt, bytes, "");
    }
}
