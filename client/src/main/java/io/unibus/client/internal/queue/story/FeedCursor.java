package io.unibus.client.internal.queue.story;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.RoomId;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in the log of a queue. Users keep its text in files, so that form must stay readable.
 *
 * @param untold the number of jobs that the frame at the position ends after this place
 * @param digest of that frame, which tells a restored log from the former one; zero if it was not read
 */
record FeedCursor(long position, int untold, Instant time, BinaryId digest) {
    private static final Pattern FORM =
            Pattern.compile("(.+)\\.([0-9]{1,18})\\.([0-9]{1,9})\\.([0-9]{1,18})\\.([0-9a-f]{32})");

    static FeedCursor atCut(long position, Instant time) {
        return new FeedCursor(position, 0, time, BinaryId.ZERO);
    }

    static FeedCursor at(StoredFrame frame, int untold) {
        return new FeedCursor(frame.position(), untold, frame.storedAt(), BinaryId.digestOf(frame.bytes()));
    }

    /** Returns the place after a job whose frame was not read. */
    static FeedCursor after(LedgerJob job) {
        return new FeedCursor(job.endPosition(), job.laterEnds(), Instant.ofEpochMilli(job.ended()), BinaryId.ZERO);
    }

    static FeedCursor parse(String text, RoomId room) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || !parts.group(1).equals(room.value())) {
            throw new MalformedException("cursor", "it is not of this queue");
        }
        return new FeedCursor(
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                Instant.ofEpochMilli(Long.parseLong(parts.group(4))),
                BinaryId.parse(parts.group(5)));
    }

    String format(RoomId room) {
        return room.value() + "." + position + "." + untold + "." + time.toEpochMilli() + "." + digest;
    }

    FeedCursor withUntold(int jobs) {
        return new FeedCursor(position, jobs, time, digest);
    }

    /** Returns the last position of which no job is left. */
    long toldThrough() {
        return untold == 0 ? position : position - 1;
    }

    boolean precedes(LedgerJob job) {
        return job.endPosition() > position || (job.endPosition() == position && job.laterEnds() < untold);
    }

    /** Returns the time after which only a restored log can have ended a job before this place. A writer's clock may be a little ahead. */
    long latestEnd() {
        return digest.equals(BinaryId.ZERO)
                ? Long.MAX_VALUE
                : time.plusSeconds(60).toEpochMilli();
    }

    boolean isContradictedBy(StoredFrame frame) {
        return frame.position() == position
                && !digest.equals(BinaryId.ZERO)
                && !digest.equals(BinaryId.digestOf(frame.bytes()));
    }
}
