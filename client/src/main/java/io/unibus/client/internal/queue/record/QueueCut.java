package io.unibus.client.internal.queue.record;

/** A position of the log at which all readers digest their state. */
public record QueueCut(long position, QueueId id) {
    public static final QueueCut FIRST = new QueueCut(0, QueueId.ZERO);
}
