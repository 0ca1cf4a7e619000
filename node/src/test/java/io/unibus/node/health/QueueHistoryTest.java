package io.unibus.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.protocol.RoomId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QueueHistoryTest {
    private static final RoomId ROOM = new RoomId("work");

    private static HistoryState stream(long bytes, long maxBytes) {
        return new HistoryState(
                ROOM,
                7,
                bytes,
                maxBytes,
                1,
                Optional.of("n1"),
                List.of(new ReplicaState("n1", true, true, false, 0, Optional.of(7L))));
    }

    private static Map<String, HistoryState> queue(long logBytes) {
        return Map.of("ROOM_work", stream(logBytes, 800), "QUEUE_work", stream(20, -1));
    }

    @Test
    void onlyAQueueWhoseLogStaysFullIsReported() {
        Map<String, HistoryState> history = Map.of("ROOM_work", stream(800, 800));

        assertThat(UntrimmedQueues.find(queue(700), queue(700)).orElseThrow().text())
                .contains("queue work");
        assertThat(UntrimmedQueues.find(queue(600), queue(790))).isEmpty();
        assertThat(UntrimmedQueues.find(queue(790), queue(710))).isEmpty();
        assertThat(UntrimmedQueues.find(history, history)).isEmpty();
    }

    @Test
    void queueIsOneHistoryThatIsAsHealthyAsItsWorseStream() {
        Histories histories = Histories.ofStreams(
                Instant.EPOCH,
                Map.of(
                        "ROOM_work",
                        stream(100, 64L << 20),
                        "QUEUE_work",
                        stream(20, -1).unreachable()));

        assertThat(histories.count()).isOne();
        assertThat(histories.withoutQuorum()).isOne();
        assertThat(histories.messages()).isEqualTo(7);
        assertThat(histories.bytes()).isEqualTo(120);
        assertThat(histories.maxBytes()).isEqualTo(368L << 20);
    }
}
