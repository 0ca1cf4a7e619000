package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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

    private List<String> look(long ofLeader, long own) {
        seconds += 15;
        return watch.look(Replicas.of("FILES", Optional.empty(), range(1, ofLeader, 0), range(1, own, 0)));
    }
}
