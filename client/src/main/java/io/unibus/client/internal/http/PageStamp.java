package io.unibus.client.internal.http;

import io.unibus.protocol.Generation;
import java.time.Instant;

/**
 * The time at which a page of a history was read, and what the last restore before it has brought back.
 *
 * @param readAt by the node's clock, in whole seconds
 * @param restoredAt the beginning of 1970 if the node tells of no restore
 * @param restoredThrough the last position of the history in the backup
 */
public record PageStamp(Instant readAt, Instant restoredAt, long restoredThrough) {
    public static final PageStamp NONE = new PageStamp(Instant.EPOCH, Instant.EPOCH, Long.MAX_VALUE);

    /** Creates a stamp from what a node tells. A restore that a wrong clock has dated in the future says nothing. */
    public static PageStamp of(Instant readAt, long generation, long restoredThrough) {
        return generation == 0 || Generation.isInFuture(generation, readAt)
                ? new PageStamp(readAt, Instant.EPOCH, Long.MAX_VALUE)
                : new PageStamp(readAt, Instant.ofEpochMilli(generation), restoredThrough);
    }

    /** Returns whether the restore has removed a position that the history had at a time. */
    public boolean hasRemoved(long position, Instant time) {
        return position > restoredThrough && time.isBefore(restoredAt);
    }
}
