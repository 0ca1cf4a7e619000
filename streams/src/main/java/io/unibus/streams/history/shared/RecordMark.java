package io.unibus.streams.history.shared;

import io.unibus.streams.damage.StreamLoss;
import java.util.UUID;

/**
 * The place of a record in a shared history. Position, time and total never fall from one record to the next.
 *
 * @param sequence the record's sequence in the shard; 0 until it is stored
 * @param origin a random number that is drawn when the history begins, and again when an import replaces it or its end is lost
 * @param start the first position that the history had
 * @param position the position of the message; for a marker, that of the last message before it
 * @param time the milliseconds since 1970
 * @param total the sum of the sizes of all messages up to here
 * @param size the bytes that the message counts as; 0 for a marker
 * @param isUnfinished whether an import has further records to write, before which nobody else may append
 */
public record RecordMark(
        long sequence, long origin, long start, long position, long time, long total, int size, boolean isUnfinished) {
    /** Returns the marker that precedes a history. */
    public static RecordMark before(long start) {
        return new RecordMark(0, newOrigin(), start, start - 1, 0, 0, 0, false);
    }

    private static long newOrigin() {
        return UUID.randomUUID().getLeastSignificantBits();
    }

    RecordMark next(long nextPosition, long now, int nextSize) {
        return new RecordMark(0, origin, start, nextPosition, Math.max(time, now), total + nextSize, nextSize, false);
    }

    /** Returns whether a loss of the shard may include later records of the history. */
    boolean mayPrecede(StreamLoss loss) {
        return sequence < loss.last() && !isUnfinished;
    }

    /** Returns a marker that leaves a position empty for each later sequence of a loss. Its origin is new, since totals may fall. */
    RecordMark skipping(StreamLoss loss, long now) {
        long lost = loss.last() - Math.max(sequence, loss.first() - 1);
        long found = Math.max(time, Math.min(now, loss.foundAt().toEpochMilli()));
        return new RecordMark(0, newOrigin(), start, position + lost, found, total, 0, false);
    }

    RecordMark at(long storedSequence) {
        return new RecordMark(storedSequence, origin, start, position, time, total, size, isUnfinished);
    }

    RecordMark unfinished() {
        return new RecordMark(sequence, origin, start, position, time, total, size, true);
    }

    boolean isMessage() {
        return size > 0;
    }

    long totalBefore() {
        return total - size;
    }

    /** Returns the position of the first message that is not before this record. */
    long firstPosition() {
        return isMessage() ? position : position + 1;
    }
}
