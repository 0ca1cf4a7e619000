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
    void releasedProgramsSeeNoNewField() {
        byte[] released = JsonWriter.object(ApiLevel.V1, HISTORY::writeFields);

        assertThat(JsonWriter.object(HISTORY::writeFields)).isEqualTo(released);
        assertThat(JsonWriter.object(ApiLevel.V2, QUEUE::writeFields)).isEqualTo(released);
    }

    @Test
    void aQueueIsEncryptedAndHasLimits() {
        assertThatThrownBy(() -> new RoomPolicy(false).withQueue(LIMITS)).hasMessageContaining("must be encrypted");
        assertThatThrownBy(() -> new RoomPolicy(true, Optional.empty(), true)).hasMessageContaining("limits");
    }
}
