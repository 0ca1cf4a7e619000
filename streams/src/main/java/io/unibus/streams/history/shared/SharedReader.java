package io.unibus.streams.history.shared;

import io.unibus.protocol.HistoryPolicy;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.HistoryMessages;
import io.unibus.streams.history.stream.HistoryMissingException;
import io.unibus.streams.history.stream.HistoryRange;
import io.unibus.streams.history.stream.KnownDamage;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads shared histories within their limits. Each method throws {@link StreamUnavailableException} after its deadline. Thread-safe. */
public final class SharedReader {
    /** Limits the sequences that one request spans. The shard stores nothing while it loads their blocks of 8 MB. */
    private static final int MAX_SPANNED = 4_096;

    private static final int FIRST_COUNT = 16;

    /** The time of a request above which the next asks for fewer records. */
    private static final long SLOW_NANOS = Duration.ofMillis(50).toNanos();

    private static final int MAX_COLD_READS = 2;

    private final ShardStreams streams;
    private final RecordSearch search;
    private final LongSupplier nanoTime;
    private final IntToLongFunction clock;
    private final Semaphore coldReads = new Semaphore(MAX_COLD_READS, /* fair= */ true);

    /** @param clock returns the time of a shard, in milliseconds since 1970 */
    public SharedReader(ShardStreams streams, LongSupplier nanoTime, IntToLongFunction clock) {
        this.streams = streams;
        this.search = new RecordSearch(streams);
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    /** Returns the extent of a history; empty if it has no record. */
    public Optional<HistoryExtent> extent(SharedRoom room, HistoryPolicy policy, Deadline deadline) {
        return extent(room, policy, () -> clock.applyAsLong(room.shard()), deadline);
    }

    Optional<HistoryExtent> extent(SharedRoom room, HistoryPolicy policy, LongSupplier time, Deadline deadline) {
        return streams.head(room, deadline).map(head -> {
            RecordMark oldest = head.position() < head.start() ? head : streams.next(room, 1, deadline);
            long now = time.getAsLong();
            Predicate<RecordMark> isLive =
                    mark -> mark.time() > now - policy.maxAge().toMillis()
                            && head.total() - mark.totalBefore() <= policy.maxBytes();
            return extentBetween(room, oldest, head, isLive, deadline);
        });
    }

    /** Finds the first live record. It searches again after a purge, which looks like a hole but also takes the record before it. */
    private HistoryExtent extentBetween(
            SharedRoom room, RecordMark oldest, RecordMark head, Predicate<RecordMark> isLive, Deadline deadline) {
        Optional<RecordSearch.Step> live = search.step(room, oldest, head, isLive, deadline)
                .filter(step -> step.found().sequence() <= head.sequence()); // a purge may have passed the head since
        Optional<RecordMark> beforeHole = live.filter(
                        step -> step.before().position() + 1 < step.found().firstPosition())
                .map(RecordSearch.Step::before);
        Optional<RecordMark> oldestAfterPurge = beforeHole.flatMap(before ->
                streams.nextOfLeader(room, 1, deadline).filter(first -> first.sequence() > before.sequence()));
        return oldestAfterPurge.isPresent()
                ? extentBetween(room, oldestAfterPurge.get(), head, isLive, deadline)
                : new HistoryExtent(oldest, beforeHole, live.map(RecordSearch.Step::found), head);
    }

    /** Returns the range of a history without the messages after a sequence of its shard. */
    public HistoryRange rangeThrough(SharedRoom room, HistoryExtent extent, long sequence, Deadline deadline) {
        long last = search.first(room, extent.oldest(), extent.head(), mark -> mark.sequence() > sequence, deadline)
                .map(later -> later.firstPosition() - 1)
                .orElse(extent.head().position());
        return new HistoryRange(Math.min(extent.range().first(), last + 1), last);
    }

    /** Returns the messages of a room, for one thread. Their range throws {@link HistoryMissingException} if it has no record. */
    public HistoryMessages messages(SharedRoom room, HistoryPolicy policy) {
        return messages(room, policy, head -> {});
    }

    /** @param checkHead sees the head of each range, and may refuse it */
    HistoryMessages messages(SharedRoom room, HistoryPolicy policy, Consumer<Optional<RecordMark>> checkHead) {
        return new SharedMessages(room, policy, checkHead);
    }

    private boolean awaitPermit() {
        try {
            return coldReads.tryAcquire(SLOW_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private final class SharedMessages implements HistoryMessages {
        private final SharedRoom room;
        private final HistoryPolicy policy;
        private final Consumer<Optional<RecordMark>> checkHead;
        private @Nullable HistoryExtent extent;
        private int countAtOnce = FIRST_COUNT;
        private boolean wasTurnedAway;

        SharedMessages(SharedRoom room, HistoryPolicy policy, Consumer<Optional<RecordMark>> checkHead) {
            this.checkHead = checkHead;
            this.room = room;
            this.policy = policy;
        }

        @Override
        public HistoryRange range(Duration limit) {
            Optional<HistoryExtent> found = extent(room, policy, Deadline.in(limit, nanoTime));
            checkHead.accept(found.map(HistoryExtent::head));
            extent = found.orElseThrow(() -> new HistoryMissingException(room.id()));
            if (extent.head().isUnfinished()) {
                throw new StreamUnavailableException("the history of room " + room.id() + " is being imported");
            }
            return extent.range();
        }

        /** {@inheritDoc} Records before the oldest one may be purged or lost. They count as lost until it is newer than the loss. */
        @Override
        public Optional<HistoryRange> lostBefore(HistoryRange range) {
            HistoryExtent known = Objects.requireNonNull(extent, "the range is read first");
            RecordMark oldest = known.oldest();
            return damage().loss()
                    .filter(loss -> known.live().equals(Optional.of(oldest))
                            && oldest.firstPosition() == range.first()
                            && oldest.time() <= loss.foundAt().toEpochMilli())
                    .map(loss -> Math.min(loss.last() + 1, oldest.sequence()) - loss.first())
                    .map(most -> new HistoryRange(Math.max(oldest.start(), range.first() - most), range.first() - 1))
                    .filter(lost -> lost.first() <= lost.last());
        }

        @Override
        public KnownDamage damage() {
            return streams.damage(room);
        }

        @Override
        public OptionalLong nextStored(long from, Duration limit) {
            Deadline deadline = Deadline.in(limit, nanoTime);
            // The search may remember a record that has become unreadable.
            return find(from, deadline).flatMap(mark -> streams.nextOfLeader(room, mark.sequence(), deadline)).stream()
                    .mapToLong(RecordMark::firstPosition)
                    .findFirst();
        }

        private Optional<RecordMark> find(long position, Deadline deadline) {
            HistoryExtent known = Objects.requireNonNull(extent, "the range is read first");
            return known.firstKept()
                    .flatMap(first ->
                            search.first(room, first, known.head(), mark -> mark.position() >= position, deadline));
        }

        @Override
        public List<StreamRecord> batch(long from, int count, long bytes, Duration limit) {
            if (wasTurnedAway) {
                throw new StreamUnavailableException("other thinly spread histories are being read"); // ends the page
            }
            Deadline deadline = Deadline.in(limit, nanoTime);
            List<StreamRecord> records = new ArrayList<>();
            try {
                find(from, deadline).ifPresent(first -> readPolitely(first, count, bytes, records, deadline));
            } catch (StreamUnavailableException e) {
                countAtOnce = 1; // the caller asks again while it has time
            }
            return records;
        }

        /** Reads only one record of a thinly spread history while others read such histories. */
        private void readPolitely(
                RecordMark first, int count, long bytes, List<StreamRecord> records, Deadline deadline) {
            RecordMark head = Objects.requireNonNull(extent).head();
            long left = Math.max(1, head.position() - first.position() + 1);
            long mostAtOnce = Math.max(1, MAX_SPANNED / Math.max(1, (head.sequence() - first.sequence()) / left));
            boolean isCold = mostAtOnce < FIRST_COUNT && left > FIRST_COUNT;
            boolean hasPermit = isCold && awaitPermit();
            wasTurnedAway = isCold && !hasPermit;
            try {
                read(first.sequence(), wasTurnedAway ? 1 : Math.min(count, left), mostAtOnce, bytes, records, deadline);
            } finally {
                coldReads.release(hasPermit ? 1 : 0);
            }
        }

        private void read(
                long first, long count, long mostAtOnce, long bytes, List<StreamRecord> records, Deadline deadline) {
            long sequence = first;
            for (long bytesLeft = bytes; records.size() < count && bytesLeft > 0; ) {
                int asked = (int) Math.min(Math.min(countAtOnce, mostAtOnce), count - records.size());
                long begin = nanoTime.getAsLong();
                List<ShardRecord> batch = streams.batch(room, sequence, asked, bytesLeft, deadline);
                countAtOnce = nanoTime.getAsLong() - begin > SLOW_NANOS ? Math.max(1, asked / 2) : asked * 4;
                if (batch.isEmpty()) {
                    return;
                }
                batch.stream()
                        .filter(record -> record.mark().isMessage())
                        .forEach(record -> records.add(record.toHistoryRecord()));
                RecordMark last = batch.get(batch.size() - 1).mark();
                bytesLeft -= last.total() - batch.get(0).mark().totalBefore();
                sequence = last.sequence() + 1;
                search.remember(last);
            }
        }
    }
}
