package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RouteLatenciesTest {

    @ParameterizedTest
    @CsvSource({
        "400ms, 1.2s, 310µs, true",
        "400ms, 400ms, 100ms, true",
        "400ms, 400ms, 300ms, false", // all links are slow
        "400ms, 2ms, 2ms, false", // one quick peer is a quorum
        "60ms, 60ms, 900ns, false"
    })
    void serverIsAnOutlierOnlyIfAnotherWouldLeadMuchFaster(String ab, String ac, String bc, boolean expected) {
        RouteLatencies latencies = new RouteLatencies(Map.of(
                "a", Map.of("b", Duration.ZERO, "c", RouteLatencies.parse(ac)),
                "b", Map.of("a", RouteLatencies.parse(ab), "c", RouteLatencies.parse(bc))));

        assertThat(latencies.isOutlier("a", 3)).isEqualTo(expected);
        assertThat(latencies.isOutlier("b", 3)).isFalse();
        assertThat(latencies.isOutlier("a", 5)).as("when every quorum needs it").isFalse();
    }

    @Test
    void serverWithoutAnswersOfOthersIsNoOutlier() {
        Duration slow = Duration.ofSeconds(1);
        assertThat(new RouteLatencies(Map.of("a", Map.of("b", slow, "c", slow))).isOutlier("a", 3))
                .isFalse();
        assertThat(new RouteLatencies(Map.of()).isOutlier("a", 0)).isFalse();
    }
}
