package io.unibus.streams.history.shared;

import io.unibus.store.kv.Deadline;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Follows the sizes and clocks of the shards, and notices records that this node has missed. Thread-safe. */
final class ShardWatch {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    /** The difference up to which the own clock is used, since it is more exact than an answer. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);

    /** The difference beyond which a leader's clock is not used. The times of a room never fall, so its error would stay. */
    private static final Duration MAX_LEADER_ERROR = Duration.ofSeconds(30);

    /** The number of polls after which a shard is asked although no change of it was seen. */
    private static final int IDLE_POLLS = 30;

    private final ShardStreams streams;
    private final LongSupplier nanoTime;
    private final NodeClock clock;
    private final Map<Integer, Watched> shards = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    private int pollsUntilListing; // only for the thread that polls

    private final class Watched {
        private long size;
        private long added;
        private long seen;
        private long reported;
        private long leaderMillis;
        private long polledAtNanos;
        private int pollsLeft;
        private boolean hasMissed = true;

        synchronized void stored(RecordMark mark) {
            hasMissed |= mark.sequence() > seen + 1;
            seen = Math.max(seen, mark.sequence());
            if (mark.sequence() > reported) {
                added += mark.size() + HistorySize.RECORD_OVERHEAD;
                resize(size + mark.size() + HistorySize.RECORD_OVERHEAD);
            }
            changed();
        }

        synchronized void changed() {
            pollsLeft = 0;
        }

        synchronized boolean beginPoll() {
            hasMissed |= reported > seen; // what was stored at the last poll has had time to arrive
            seen = Math.max(seen, reported);
            boolean isDue = pollsLeft-- == 0;
            pollsLeft = isDue ? IDLE_POLLS : pollsLeft;
            return isDue;
        }

        synchronized long added() {
            return added;
        }

        synchronized void polled(ShardStreams.ShardState state, long addedBefore) {
            seen = reported == 0 ? Math.max(seen, state.lastSequence()) : seen;
            reported = state.lastSequence();
            leaderMillis = state.time().toEpochMilli();
            polledAtNanos =
                    nanoTime.getAsLong(); // The answer may lack the records that have arrived since the question.
            resize(Math.max(state.bytes(), Math.min(size, state.bytes() + added - addedBefore)));
        }

        private void resize(long newSize) {
            bytes.addAndGet(newSize - size);
            size = newSize;
        }

        synchronized boolean takeMissed() {
            boolean isTaken = hasMissed && reported > 0;
            hasMissed &= !isTaken;
            return isTaken;
        }

        synchronized void missed() {
            hasMissed = true;
        }

        synchronized OptionalLong millis() {
            long own = clock.millis();
            long leader = leaderMillis + TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - polledAtNanos);
            long difference = Math.abs(own - leader);
            boolean isLeaderWrong = difference > MAX_LEADER_ERROR.toMillis() && clock.isChecked();
            return leaderMillis == 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(difference <= TOLERANCE.toMillis() || isLeaderWrong ? own : leader);
        }
    }

    ShardWatch(ShardStreams streams, LongSupplier nanoTime, NodeClock clock) {
        this.streams = streams;
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    void stored(int shard, RecordMark mark) {
        watched(shard).stored(mark);
    }

    /** Makes the next poll ask a shard. */
    void changed(int shard) {
        watched(shard).changed();
    }

    /** Returns the size of one replica of all shards. */
    long bytes() {
        return bytes.get();
    }

    /** Returns the earliest time of this node and the leaders of the shards, so that one fast clock purges nothing early. */
    long cautiousMillis() {
        return shards.values().stream()
                .flatMapToLong(shard -> shard.millis().stream())
                .reduce(clock.earliest().toEpochMilli(), Math::min);
    }

    /** Returns the time by the clock of a shard's leader, which a stream of its own would use too; empty until it has answered. */
    OptionalLong millis(int shard) {
        return watched(shard).millis();
    }

    /** Returns {@link #millis}, and asks the shard if it has not answered yet. */
    long awaitMillis(int shard) {
        if (millis(shard).isEmpty()) {
            ask(shard, TOLERANCE);
        }
        return millis(shard).orElseThrow();
    }

    private void ask(int number, Duration limit) {
        Watched shard = watched(number);
        long added = shard.added();
        Deadline deadline = Deadline.in(limit, nanoTime);
        ShardStreams.ShardState state = streams.state(number, deadline);
        if (deadline.hasPassed()) {
            throw new StreamUnavailableException("the answer of the shared stream is too old to tell the time");
        }
        shard.polled(state, added);
    }

    /** Returns the shards that may have records which this node has not seen, and forgets that. */
    List<Integer> takeMissed() {
        return shards.keySet().stream()
                .filter(shard -> watched(shard).takeMissed())
                .toList();
    }

    void missed(int shard) {
        watched(shard).missed();
    }

    void missedAll() {
        shards.values().forEach(Watched::missed);
    }

    /** Asks the shards that have changed, and now and then the others. What does not answer is asked again by the next poll. */
    void poll() {
        try {
            if (pollsUntilListing-- == 0) {
                streams.numbers(Deadline.in(LIMIT, nanoTime)).forEach(this::changed);
                pollsUntilListing = IDLE_POLLS;
            }
        } catch (StreamUnavailableException e) {
            pollsUntilListing = 0;
        }
        shards.forEach((number, shard) -> {
            try {
                if (shard.beginPoll()) {
                    ask(number, LIMIT);
                }
            } catch (StreamUnavailableException e) {
                shard.changed();
            }
        });
    }

    private Watched watched(int shard) {
        return shards.computeIfAbsent(shard, number -> new Watched());
    }
}
