package io.unibus.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QueuePolicyTest {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofDays(7), 1L << 26);
    private static final RoomPolicy HISTORY = RoomPolicy.DEFAULT.withHistory(LIMITS);
    private static final RoomPolicy QUEUE = RoomPolicy.DEFAULT.withQueue(LIMITS);

    @Test
    void aQueueSurvivesJsonAndNewLimits() {
        assertThat(RoomPolicy.fromJson(JsonObject.parse(JsonWriter.object(QUEUE::writeFields))))
                .isEqualTo(QUEUE)
                .isNotEqualTo(HISTORY);
        assertThat(QUEUE.withHistory(LIMITS).isQueue()).isTrue();
    }

    @Test
    void onlyAQueueHasTheFieldQueue() {
        assertThat(JsonObject.parse(JsonWriter.object(HISTORY::writeFields)).bool("queue"))
                .isEmpty();
        assertThat(JsonObject.parse(JsonWriter.object(QUEUE::writeFields)).bool("queue"))
                .contains(true);
    }

    @Test
    void aQueueIsEncryptedAndHasLimits() {
        assertThatThrownBy(() -> new RoomPolicy(false).withQueue(LIMITS)).hasMessageContaining("must be encrypted");
        assertThatThrownBy(() -> new RoomPolicy(true, Optional.empty(), true)).hasMessageContaining("limits");
    }
}
