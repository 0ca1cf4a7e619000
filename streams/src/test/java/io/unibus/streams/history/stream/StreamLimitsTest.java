package io.unibus.streams.history.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.api.StreamConfiguration;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class StreamLimitsTest {
    private static final RoomId ROOM = new RoomId("log");
    private static final HistoryPolicy SMALL = new HistoryPolicy(Duration.ofMinutes(1), 8 << 20);
    private static final HistoryPolicy LARGE = new HistoryPolicy(Duration.ofDays(1), 16 << 20);

    @Test
    void historyTakesOnlyTheLimitsOfALaterEpoch() {
        StreamConfiguration first = JetStreamHistory.configuration(ROOM, SMALL, 1, 1);
        assertThat(StreamLimits.isBehind(first, room(RoomPolicy.DEFAULT.withHistory(SMALL), 2)))
                .isFalse();

        StreamConfiguration grown = fit(first, RoomPolicy.DEFAULT.withHistory(LARGE), 3);
        StreamConfiguration afterStaleNode = fit(grown, RoomPolicy.DEFAULT.withHistory(SMALL), 2);
        StreamConfiguration shrunk = fit(afterStaleNode, RoomPolicy.DEFAULT.withHistory(SMALL), 4);

        assertThat(afterStaleNode.getMaxBytes()).isEqualTo(LARGE.maxBytes());
        assertThat(shrunk.getMaxBytes()).isEqualTo(SMALL.maxBytes());
        assertThat(shrunk.getMaxAge()).isZero();
    }

    @Test
    void resizeRemovesTheAgeThatAnEarlierReleaseHasSet() {
        StreamConfiguration old = StreamConfiguration.builder(JetStreamHistory.configuration(ROOM, SMALL, 1, 1))
                .maxAge(SMALL.maxAge())
                .duplicateWindow(SMALL.maxAge())
                .build();

        StreamConfiguration fitted = fit(old, RoomPolicy.DEFAULT.withHistory(LARGE), 2);

        assertThat(fitted.getMaxAge()).isZero();
        assertThat(fitted.getDuplicateWindow()).isEqualTo(Duration.ofMinutes(2));
        assertThat(fitted.getMetadata())
                .containsEntry("unibus.last-max-age", "60000000000")
                .containsEntry("unibus.limits-epoch", "2");
    }

    @Test
    void logThatHasGrownForAResizeWithoutACommitNeverShrinks() {
        StreamConfiguration first = JetStreamHistory.logConfiguration(ROOM, SMALL, 1, 1);

        StreamConfiguration log =
                fit(fit(first, RoomPolicy.DEFAULT.withQueue(LARGE), 2), RoomPolicy.DEFAULT.withQueue(SMALL), 3);

        assertThat(log.getMaxBytes()).isEqualTo(LARGE.maxBytes());
        assertThat(log.getMaxAge()).isZero();
    }

    private static StreamConfiguration fit(StreamConfiguration stream, RoomPolicy policy, long epoch) {
        return StreamLimits.fit(stream, room(policy, epoch)).build();
    }

    private static Room room(RoomPolicy policy, long epoch) {
        return new Room(
                ROOM,
                Subject.defaultFor(ROOM),
                new Epoch(epoch),
                policy,
                Endpoint.ofPublicKey(new byte[32]),
                false,
                Instant.EPOCH,
                Instant.EPOCH);
    }
}
