package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ServerReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StallWatchTest {
    private final StallWatch watch = new StallWatch("n2");

    @Test
    void currentReplicaThatStoresNothingHasStalled() {
        assertThat(look(11, 10)).isEmpty();
        assertThat(look(12, 10)).isEmpty();
        assertThat(look(12, 10)).containsExactly("FILES");
    }

    @Test
    void idleOrSlowReplicaHasNot() {
        for (int look = 0; look < 4; look++) {
            assertThat(look(10, 10)).isEmpty();
        }
        for (int look = 0; look < 4; look++) {
            assertThat(look(100, 10 + look)).isEmpty();
        }
    }

    @Test
    void replicaMayWaitWhileAnotherCatchesUp() {
        for (int look = 0; look < 6; look++) {
            List<ServerReport> waiting = Replicas.of("FILES", Optional.empty(), range(1, 50, 0), range(1, 10, 0));
            List<ServerReport> copying =
                    Replicas.of("ROOM_a", Optional.empty(), range(1, 900, 0), range(1, 1 + look, 0));

            assertThat(watch.look(
                            Stream.concat(waiting.stream(), copying.stream()).toList()))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void lateAnswerOfAServerCostsOnlyThatLook(String late) {
        for (int look = 0; look < 2; look++) {
            assertThat(look(12, 10)).isEmpty();
            assertThat(lookWithout(late)).isEmpty();
        }
        assertThat(look(12, 10)).containsExactly("FILES");
        assertThat(lookWithout(late)).isEmpty();
    }

    @Test
    void timeWithoutALeaderProvesNoStall() {
        assertThat(look(11, 10)).isEmpty();
        for (int look = 0; look < 10; look++) {
            assertThat(lookWithout("n1")).isEmpty();
        }
        assertThat(look(500, 10)).isEmpty();
    }

    @Test
    void progressBetweenLateAnswersBeginsTheCountAgain() {
        assertThat(look(11, 10)).isEmpty();
        assertThat(look(11, 10)).isEmpty();
        assertThat(lookWithout("n2")).isEmpty();
        assertThat(look(12, 11)).isEmpty();
        assertThat(look(12, 11)).isEmpty();
    }

    private List<String> lookWithout(String server) {
        return watch.look(Replicas.of("FILES", Optional.empty(), range(1, 12, 0), range(1, 10, 0)).stream()
                .filter(report -> !report.name().equals(server))
                .toList());
    }

    private List<String> look(long ofLeader, long own) {
        return watch.look(Replicas.of("FILES", Optional.empty(), range(1, ofLeader, 0), range(1, own, 0)));
    }
}
