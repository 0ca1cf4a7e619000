package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.StreamReport.Digest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReplicaComparisonTest {
    private static final String LOG = "ROOM_a";
    private static final String SHARD = "SHARED_1";
    private static final Digest WHOLE = range(1, 100, 0);

    private final Set<String> imperfect = new HashSet<>();
    private Optional<Instant> firstExpiry = Optional.empty();

    @Test
    void replicaWithMoreRecordsIsRightAgainstAMajority() {
        for (String stream : List.of(LOG, SHARD)) {
            assertThat(lacking(stream, range(1, 100, 5), range(1, 100, 5), WHOLE))
                    .containsExactly("n1", "n2");
        }
    }

    @Test
    void holeInALogShowsUnderTraffic() {
        assertThat(lacking(LOG, range(1, 100, 5), range(1, 101, 0), range(1, 102, 0)))
                .containsExactly("n1");
    }

    @Test
    void replicaThatIsBehindLacksNothing() {
        assertThat(lacking(SHARD, WHOLE, range(1, 90, 0), WHOLE)).isEmpty();
        assertThat(lacking(SHARD, range(1, 101, 20), range(1, 100, 0), range(1, 101, 20)))
                .isEmpty();
    }

    @Test
    void recordsThatTheLeaderTrimmedDuringACatchUpAreNoHole() {
        assertThat(lacking(LOG, range(50, 100, 0), range(10, 100, 30), range(50, 100, 0)))
                .isEmpty();
    }

    @Test
    void missingBeginningCountsOnlyIfNoClockCouldHaveExpiredIt() {
        firstExpiry = Optional.of(Instant.EPOCH.plus(Duration.ofHours(1)));
        assertThat(lacking(LOG, range(40, 100, 0), WHOLE, WHOLE)).isEmpty();
        firstExpiry = Optional.of(Instant.EPOCH.plus(Duration.ofHours(3)));
        assertThat(lacking(LOG, range(40, 100, 0), WHOLE, WHOLE)).containsExactly("n1");
    }

    @Test
    void damagedReplicaIsNoMeasure() {
        imperfect.add("n3");
        assertThat(lacking(SHARD, range(1, 100, 5), range(1, 100, 5), WHOLE)).isEmpty();
    }

    private List<String> lacking(String stream, Digest... replicas) {
        return List.of("n1", "n2", "n3").stream()
                .filter(node -> new ReplicaComparison(
                                node, List::of, any -> imperfect, InstantSource.fixed(Instant.EPOCH))
                        .look(Replicas.of(stream, firstExpiry, replicas), any -> true)
                        .getOrDefault(stream, Optional.empty())
                        .isPresent())
                .toList();
    }
}
