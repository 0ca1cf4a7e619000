package io.unibus.streams.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.nats.ApiAnswer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderAnswerTest {
    @ParameterizedTest
    @CsvSource({"1000, 0, true", "1000, 5000000000, true", "0, 0, false", "0, 5000000000, false"})
    void leaderCountsOnlyWhileItHearsAMajority(long first, long second, boolean isCurrent) {
        String info = """
                {"cluster": {"leader": "a", "replicas": [{"name": "b", "active": %d}, {"name": "c", "active": %d}]}}
                """.formatted(first, second);
        assertThat(LeaderAnswer.isCurrent(ApiAnswer.parse(info.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(isCurrent);
    }
}
