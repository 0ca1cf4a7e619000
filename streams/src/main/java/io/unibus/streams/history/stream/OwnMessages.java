package io.unibus.streams.history.stream;

import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.RoomId;
import io.unibus.streams.jetstream.StreamRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The messages of a room that has a stream of its own, whose sequences are their positions. */
public record OwnMessages(HistoryStreams streams, RoomId room) implements HistoryMessages {
    @Override
    public HistoryRange range(Duration limit) {
        return streams.range(room, limit);
    }

    @Override
    public Optional<HistoryRange> lostBefore(HistoryRange range) {
        if (streams.damage()
                .lossOf(BusSubjects.historyStream(room))
                .filter(loss -> HistoryRange.firstAfter(loss) == range.first())
                .isPresent()) {
            return Optional.of(new HistoryRange(1, range.first() - 1));
        }
        return damage().loss()
                .filter(loss -> loss.last() >= range.first() - 1)
                .map(loss -> new HistoryRange(Math.max(1, loss.first()), range.first() - 1))
                .filter(lost -> lost.first() <= lost.last());
    }

    @Override
    public KnownDamage damage() {
        return new KnownDamage(streams.damage(), BusSubjects.historyStream(room));
    }

    @Override
    public OptionalLong nextStored(long from, Duration limit) {
        return streams.nextStored(room, from, limit);
    }

    @Override
    public List<StreamRecord> batch(long from, int count, long bytes, Duration limit) {
        return streams.batch(room, from, count, bytes, limit);
    }
}
