package io.unibus.client.internal.http;

import java.time.Instant;

/**
 * A frame of a room's history, as received from a node and not verified yet.
 *
 * @param storedAt by the node's clock
 * @param messageId the id that the sender gave it; may be empty
 * @param bytes not copied, and never changed
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoredFrame(long position, Instant storedAt, String messageId, byte[] bytes) {
    /** The maximum length of a message's id. Longer ones, which only other programs choose, are ignored. */
    public static final int MAX_ID_LENGTH = 1_024;
}
