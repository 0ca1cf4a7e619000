package io.unibus.streams.history.queue;

import io.unibus.streams.jetstream.StreamRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The answer to a request for the frames of a queue at some positions.
 *
 * @param through the last position that it covers; a frame up to there that it lacks is gone
 */
public record FramePage(List<StreamRecord> frames, long through) {
    /** The most positions in one request. */
    public static final int MAX_POSITIONS = 128;

    public FramePage {
        frames = List.copyOf(frames);
    }

    public long bytes() {
        return frames.stream().mapToLong(frame -> frame.data().length).sum();
    }

    /** Returns the positions that it does not cover. */
    List<Long> rest(List<Long> positions) {
        return positions.stream().filter(position -> position > through).toList();
    }

    /** Returns the first of the positions that it covers without having the frame. */
    public Optional<Long> firstGone(List<Long> positions) {
        return gone(positions).stream().findFirst();
    }

    List<Long> gone(List<Long> positions) {
        Set<Long> present = frames.stream().map(StreamRecord::sequence).collect(Collectors.toSet());
        return positions.stream()
                .filter(position -> position <= through && !present.contains(position))
                .toList();
    }
}
