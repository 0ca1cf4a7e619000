package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ServerReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StallWatchTest {
    private long seconds;
    private final StallWatch watch = new StallWatch("n2", () -> TimeUnit.SECONDS.toNanos(seconds));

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
            seconds += 15;

            assertThat(watch.look(
                            Stream.concat(waiting.stream(), copying.stream()).toList()))
                    .isEmpty();
        }
    }

    private List<String> look(long ofLeader, long own) {
        seconds += 15;
        return watch.look(Replicas.of("FILES", Optional.empty(), range(1, ofLeader, 0), range(1, own, 0)));
    }
}
