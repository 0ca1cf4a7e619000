package io.unibus.streams.history.queue;

import io.unibus.protocol.RoomId;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.HistoryStreams;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.history.stream.RecordPage;
import io.unibus.streams.history.stream.RecordVisibility;
import io.unibus.streams.jetstream.Freshness;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the frames of one queue by their positions. A frame never changes, so any replica may return it. That it is gone is
 * said only after confirmed reads. Each method takes ascending positions, and covers at least the first. Thread-safe.
 */
public final class QueueFrames {
    /** Up to this distance between two positions, reading the frames between them is cheaper than another request. */
    private static final int NEAR = 8;

    private static final Duration QUICK_LIMIT = Duration.ofMillis(1_200);

    private final RoomId room;
    private final QueueStream stream;
    private final HistoryStreams logs;
    private final HistoryReader reader;

    public QueueFrames(RoomId room, QueueStream stream, HistoryStreams logs, HistoryReader reader) {
        this.room = room;
        this.stream = stream;
        this.logs = logs;
        this.reader = reader;
    }

    /** Reads frames from wherever they are, until it has a page of them or the time is over. */
    public FramePage read(List<Long> positions, Deadline deadline) {
        long base = stream.read(Freshness.ANY).catalog().base();
        List<StreamRecord> frames = new ArrayList<>();
        long bytes = 0;
        for (List<Long> rest = positions; ; ) {
            boolean isKept = rest.get(0) <= base;
            FramePage page = isKept ? kept(upTo(base, rest)) : logged(rest);
            if (!isKept && page.frames().isEmpty()) {
                // The base rises after the copy and before the purge, so it must be read after the log.
                // If the catalog is lost, the beginning of the log tells which frames may have been kept.
                base = Math.max(
                        stream.log().range().first() - 1, stream.catalog().base());
                if (rest.get(0) <= base) {
                    continue;
                }
            }
            frames.addAll(page.frames());
            bytes += page.bytes();
            rest = page.rest(rest);
            if (rest.isEmpty() || bytes >= QueueStream.PAGE_BYTES || deadline.hasPassed()) {
                return new FramePage(frames, page.through());
            }
        }
    }

    private static List<Long> upTo(long last, List<Long> positions) {
        return positions.stream().filter(position -> position <= last).toList();
    }

    /** Reads frames from the second stream. */
    public FramePage kept(List<Long> positions) {
        List<String> keys = positions.stream().map(QueueKeys::frame).toList();
        Optional<Map<String, StreamRecord>> found = stream.get(keys, Freshness.ANY)
                .flatMap(values ->
                        values.size() == keys.size() ? Optional.of(values) : stream.get(keys, Freshness.CONFIRMED));
        if (found.isEmpty()) {
            return kept(positions.subList(0, Math.max(1, positions.size() / 4)));
        }
        List<StreamRecord> frames = found.get().entrySet().stream()
                .map(value -> new StreamRecord(
                        QueueKeys.positionOf(value.getKey()),
                        value.getValue().time(),
                        Optional.empty(),
                        value.getValue().data()))
                .sorted(Comparator.comparingLong(StreamRecord::sequence))
                .toList();
        return new FramePage(frames, positions.get(positions.size() - 1));
    }

    /** Reads frames from the log. The page has all that it covers, or none if the log's leader no longer has the first. */
    FramePage logged(List<Long> positions) {
        long first = positions.get(0);
        long last = first;
        for (long position : positions) {
            last = position - last <= NEAR ? position : last;
        }
        List<StreamRecord> frames = new ArrayList<>();
        for (StreamRecord record :
                logs.batch(room, first, (int) (last - first + 1), QueueStream.PAGE_BYTES, QUICK_LIMIT)) {
            if (frames.size() < positions.size() && record.sequence() == positions.get(frames.size())) {
                frames.add(record);
            }
        }
        return frames.isEmpty() ? askLeader(first) : new FramePage(frames, positions.get(frames.size() - 1));
    }

    private FramePage askLeader(long position) {
        RecordPage page = reader.read(room, position - 1, 1, record -> RecordVisibility.Verdict.SHOWN);
        if (page.through() < position) { // a new leader may not have applied it yet
            throw new StreamUnavailableException("the log of room " + room + " has not reached position " + position);
        }
        return new FramePage(
                page.records().stream()
                        .filter(record -> record.sequence() == position)
                        .toList(),
                position);
    }
}
