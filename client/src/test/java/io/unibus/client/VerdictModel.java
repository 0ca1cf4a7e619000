package io.unibus.client;

import io.unibus.protocol.frame.FrameHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The rules by which honest frames of a history are accepted, written without the code that the client uses. */
final class VerdictModel {
    private static final Duration GRACE = Duration.ofSeconds(60);

    private VerdictModel() {}

    /** Returns whether a frame is accepted after these were: it repeats none of them, and they have not ended its epoch. */
    static boolean accepts(List<FrameHeader> accepted, FrameHeader frame) {
        if (accepted.stream()
                .anyMatch(old -> old.session().equals(frame.session()) && old.number() == frame.number())) {
            return false;
        }
        long latest =
                accepted.stream().mapToLong(old -> old.epoch().number()).max().orElse(0);
        long behind = latest - frame.epoch().number();
        if (behind != 1) {
            return behind < 1;
        }
        List<Instant> times = accepted.stream()
                .filter(old -> old.epoch().number() == latest)
                .map(FrameHeader::time)
                .sorted()
                .toList();
        return !times.get(0).plus(GRACE).isBefore(times.get(times.size() - 1));
    }
}
