package io.unibus.streams.history;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.store.Store;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.jetstream.StreamAges;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.streams.keeper.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Deletes the expired messages of the histories that have a stream of their own, by the {@link NodeClock}. A pass lists the streams,
 * and asks nothing more of those whose oldest message is not due. Not thread-safe.
 *
 * <p>A stream that {@linkplain StreamAges#deniesPurge denies purges} gets an age limit for a moment instead. Since each server applies
 * that by itself, it happens seldom, and only while all replicas are present and no clock is ahead.
 */
final class HistoryExpiry {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** Ends the reading of one stream, so that the others get their turn. */
    private static final Duration TURN = Duration.ofSeconds(1);

    private static final int FIRST_BATCH = 4;

    /** The largest difference between clocks that are right. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** A stream that denies purges may exceed its age by this fraction, within the margin and the longest delay. */
    private static final int DELAY_FRACTION = 16;

    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private final Store store;
    private final HistoryStreams streams;
    private final NodeClock clock;
    private final LongSupplier nanoTime;

    /** For the streams that begin with messages from the future, the last of those that was read. */
    private final Map<RoomId, Long> datedAhead = new HashMap<>();

    HistoryExpiry(Store store, HistoryStreams streams, NodeClock clock, LongSupplier nanoTime) {
        this.store = store;
        this.streams = streams;
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    /** Makes a pass over some rooms. Returns the errors, so that one room does not hold up the others. */
    List<String> run(List<Room> rooms) {
        List<String> failures = new ArrayList<>();
        List<Room> histories =
                rooms.stream().filter(room -> !room.policy().isQueue()).toList();
        Map<String, StreamAges> ages = histories.isEmpty() ? Map.of() : streams.ages(LIMIT);
        datedAhead.keySet().removeIf(room -> !ages.containsKey(BusSubjects.historyStream(room)));
        for (Room room : histories) {
            StreamAges stream = ages.get(BusSubjects.historyStream(room.roomId()));
            try {
                if (stream != null) {
                    visit(room, stream);
                }
            } catch (StreamUnavailableException e) {
                failures.add("that of room " + room.roomId() + " keeps its expired messages: " + e.getMessage());
            }
        }
        return failures;
    }

    private void visit(Room room, StreamAges stream) {
        if (stream.hasLimit()) {
            streams.removeAgeLimit(room.roomId(), LIMIT);
        }
        if (stream.oldest().isEmpty() || !clock.isChecked()) {
            return;
        }
        // A leader whose clock is behind dates new messages in the past.
        Instant cutoff =
                Collections.min(List.of(clock.earliest(), stream.serverTime())).minus(ageOf(room));
        if (stream.deniesPurge()) {
            limitForAMoment(room, stream, cutoff);
        } else {
            long through = findExpired(room.roomId(), stream, cutoff);
            if (through > 0 && hasSameAge(room)) {
                streams.purge(room.roomId(), through, LIMIT);
            }
        }
    }

    /**
     * Returns the last expired sequence before the first live message, or 0. It reads the messages in their order: a search by time could
     * meet one that a wrong clock has dated in the past, and take all before it. One from the future expires with the next message.
     */
    private long findExpired(RoomId room, StreamAges stream, Instant cutoff) {
        Instant future = clock.instant().plus(MARGIN);
        Instant oldest = stream.oldest().orElseThrow();
        if (!oldest.isAfter(future)) {
            datedAhead.remove(room);
            if (oldest.isAfter(cutoff)) {
                return 0;
            }
        }
        long through = 0;
        long next = Math.max(stream.first(), datedAhead.getOrDefault(room, 0L) + 1);
        Deadline turn = Deadline.in(TURN, nanoTime);
        for (int count = FIRST_BATCH; !turn.hasPassed(); count = Math.min(4 * count, HistoryReader.MAX_RECORDS)) {
            List<StreamRecord> batch = streams.batch(room, next, count, HistoryReader.MAX_BYTES, LIMIT);
            for (StreamRecord record : batch) {
                if (record.time().isAfter(future)) {
                    datedAhead.put(room, record.sequence());
                } else if (record.time().isAfter(cutoff)) {
                    return through;
                } else {
                    through = record.sequence();
                }
                next = record.sequence() + 1;
            }
            if (batch.isEmpty()) {
                break;
            }
        }
        return through;
    }

    /** Lets the servers delete the messages that are older than the age and the margin. If it is interrupted, the next pass ends it. */
    private void limitForAMoment(Room room, StreamAges stream, Instant cutoff) {
        Duration age = ageOf(room);
        Duration delay =
                Collections.max(List.of(MARGIN, Collections.min(List.of(age.dividedBy(DELAY_FRACTION), MAX_DELAY))));
        boolean isDue =
                stream.oldest().orElseThrow().isBefore(cutoff.minus(MARGIN).minus(delay));
        if (isDue && stream.areAllPresent() && hasSameAge(room) && clock.isNoneAhead(stream.replicas(), MARGIN)) {
            streams.setAgeLimit(room.roomId(), age.plus(MARGIN), LIMIT);
            streams.removeAgeLimit(room.roomId(), LIMIT);
        }
    }

    /** Returns false if a resize has changed the age since the pass began. */
    private boolean hasSameAge(Room room) {
        return store.findRoom(room.roomId())
                .filter(now -> ageOf(now.room()).equals(ageOf(room)))
                .isPresent();
    }

    private static Duration ageOf(Room room) {
        return room.policy().history().orElseThrow().maxAge();
    }
}
