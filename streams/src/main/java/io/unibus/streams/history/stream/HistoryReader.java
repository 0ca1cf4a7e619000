package io.unibus.streams.history.stream;

import io.unibus.protocol.RoomId;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Reads pages of histories. Thread-safe.
 *
 * <p>The leader of the stream reports the last sequence, and any replica returns the messages up to it. Sequences have
 * no gaps except at the beginning, where old messages expire, so a gap shows that a replica lags behind the leader. The
 * read is then repeated. A message is skipped, and reported as lost, only if the leader lacks it too, many requests to the
 * replicas do not find it, and no damaged replica is waiting for its repair.
 */
public final class HistoryReader {
    /** The most records in a page. */
    public static final int MAX_RECORDS = 1_000;
    /** Limits the bytes of messages in a page, unless a single message is larger. */
    public static final long MAX_BYTES = 4L << 20;
    /** Avoids reading records one by one when many are withheld. */
    private static final int LEAST_BATCH = 64;
    /** Limits the batches that are read for one page, even if all their records are withheld. */
    private static final int MAX_BATCHES = 16;

    private static final long PAUSE_MILLIS = 10;
    /** The number of times in a row that the leader must lack a message; a new one may not have applied all yet. */
    private static final int LOST_CHECKS = 3;

    /** Limits the ranges of lost messages in a page. */
    private static final int MAX_HOLES = 32;

    /** Allows the requests of a page on links with round trips of 600 ms. */
    private static final Duration LEAST_PAGE_LIMIT = Duration.ofSeconds(4);

    private final HistoryStreams streams;
    private final LongSupplier nanoTime;
    private final Duration limit;

    /** @param limit the time limit for reading one page */
    public HistoryReader(HistoryStreams streams, LongSupplier nanoTime, Duration limit) {
        this.streams = streams;
        this.nanoTime = nanoTime;
        this.limit = limit;
    }

    /** Returns the time limit for a page that a member waits for. */
    public static Duration pageLimit(Duration opTimeout) {
        return Collections.max(List.of(LEAST_PAGE_LIMIT, opTimeout.dividedBy(2)));
    }

    /**
     * Reads the next page after a sequence.
     *
     * @param count the most records in the page
     * @throws StreamUnavailableException when the servers do not return it within the limit
     */
    public RecordPage read(RoomId room, long after, int count, RecordVisibility visibility) {
        return read(new OwnMessages(streams, room), after, count, visibility);
    }

    /** Reads the next page of a history of either kind. */
    public RecordPage read(HistoryMessages messages, long after, int count, RecordVisibility visibility) {
        long deadline = nanoTime.getAsLong() + limit.toNanos();
        HistoryRange range = messages.range(remaining(deadline));
        return new Reading(messages, range, after, count, visibility, deadline).page();
    }

    private Duration remaining(long deadline) {
        long remaining = deadline - nanoTime.getAsLong();
        if (remaining <= 0) {
            throw new StreamUnavailableException(
                    "no replica had caught up with its leader within " + limit.toMillis() + " ms");
        }
        return Duration.ofNanos(remaining);
    }

    /** Reads one page. Used by one thread. */
    private final class Reading {
        private final HistoryMessages messages;
        private final int count;
        private final RecordVisibility visibility;
        private final long deadline;
        private final List<StreamRecord> records = new ArrayList<>();
        private final List<HistoryRange> holes = new ArrayList<>();
        private final long begin;
        private HistoryRange range;
        private long next;
        private long bytes;
        private boolean full;

        /** The number of times in a row that the leader has lacked the next message. */
        private int lost;

        /** The lowest sequence after the next one that a replica has returned. */
        private long following = Long.MAX_VALUE;

        Reading(
                HistoryMessages messages,
                HistoryRange range,
                long after,
                int count,
                RecordVisibility visibility,
                long deadline) {
            this.messages = messages;
            this.range = range;
            this.count = count;
            this.visibility = visibility;
            this.deadline = deadline;
            this.begin = Math.max(after + 1, range.first());
            this.next = begin;
        }

        /** Returns the page; a partial one when the servers stop answering after the first records. */
        RecordPage page() {
            try {
                fill();
            } catch (StreamUnavailableException e) {
                if (next == begin) {
                    throw e;
                }
            }
            messages.lostBefore(range).ifPresent(before -> holes.add(0, before));
            return new RecordPage(range, next - 1, records, holes, Optional.empty());
        }

        private void fill() {
            for (int batches = 0; !isDone() && batches < MAX_BATCHES; ) {
                long before = next;
                addBatch(
                        messages.batch(next, Math.max(count - records.size(), LEAST_BATCH), MAX_BYTES, attemptLimit()));
                if (next > before) {
                    batches++;
                } else if (!full) {
                    skipMissingOrPause();
                }
            }
        }

        private boolean isDone() {
            return full || next > range.last();
        }

        /**
         * Returns the time limit of one request: a part of the total, so that another replica can be asked if one does
         * not answer.
         */
        private Duration attemptLimit() {
            long remaining = remaining(deadline).toNanos();
            return Duration.ofNanos(Math.min(remaining, limit.toNanos() / 3));
        }

        private void addBatch(List<StreamRecord> batch) {
            for (StreamRecord record : batch) {
                if (record.sequence() > next) {
                    following = Math.min(following, record.sequence());
                }
                if (isDone() || record.sequence() != next || !accept(record)) {
                    return;
                }
                moveTo(next + 1);
            }
        }

        private void moveTo(long sequence) {
            next = sequence;
            lost = 0;
            following = Long.MAX_VALUE;
        }

        private boolean accept(StreamRecord record) {
            boolean fits = records.isEmpty() || bytes + record.data().length <= MAX_BYTES;
            RecordVisibility.Verdict verdict = fits ? visibility.of(record) : RecordVisibility.Verdict.NEXT_PAGE;
            if (verdict == RecordVisibility.Verdict.NEXT_PAGE) {
                full = true;
                return false;
            }
            if (verdict == RecordVisibility.Verdict.SHOWN) {
                records.add(record);
                bytes += record.data().length;
                full = records.size() >= count;
            }
            return true;
        }

        /**
         * Handles a batch without the next sequence: skips messages that are lost, or have expired since, which the range shows, or pauses when the
         * replica lags behind the leader or is damaged.
         */
        private void skipMissingOrPause() {
            HistoryRange present = messages.range(remaining(deadline));
            if (present.first() > next) {
                full = next > begin; // the next page then says that they have expired
                moveTo(full ? next : present.first());
                range = full ? range : new HistoryRange(present.first(), Math.max(range.last(), present.first() - 1));
                return;
            }
            long stored = messages.nextStored(next, remaining(deadline)).orElse(present.last() + 1);
            boolean leaderLacksIt = present.last() >= next && stored > next;
            KnownDamage damage = messages.damage();
            if ((leaderLacksIt || following < Long.MAX_VALUE) && !damage.exists()) {
                damage.suspect();
            }
            if (leaderLacksIt && isFoundElsewhere()) {
                return;
            }
            lost = leaderLacksIt && !damage.isCurable() ? lost + 1 : 0;
            if (lost == LOST_CHECKS) {
                skipLost(Math.min(Math.min(stored, following), range.last() + 1));
            } else {
                pause();
            }
        }

        /** Asks the replicas for the next message. Once none is whole, slow answers must not keep a reader from the later ones. */
        private boolean isFoundElsewhere() {
            long missing = next;
            for (int asks = 0; asks < KnownDamage.ASKS / LOST_CHECKS && next == missing && !full; asks++) {
                if (messages.damage().loss().isPresent() && remaining(deadline).compareTo(limit.dividedBy(2)) < 0) {
                    break;
                }
                addBatch(messages.batch(next, 1, MAX_BYTES, attemptLimit()));
            }
            return next > missing || full;
        }

        private void skipLost(long end) {
            holes.add(new HistoryRange(next, end - 1));
            full = holes.size() == MAX_HOLES;
            moveTo(end);
        }

        private void pause() {
            try {
                Thread.sleep(Math.min(PAUSE_MILLIS, remaining(deadline).toMillis() + 1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StreamUnavailableException("interrupted");
            }
        }
    }
}
