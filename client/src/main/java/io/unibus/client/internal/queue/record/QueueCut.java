package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;

/** A position of the log at which all readers digest their state. */
public record QueueCut(long position, BinaryId id) {
    public static final QueueCut FIRST = new QueueCut(0, BinaryId.ZERO);
}
