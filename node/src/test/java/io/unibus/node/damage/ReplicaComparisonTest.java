package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.bootstrap.SystemAccountMonitor.OrderedReports;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The server of n3 has failed to delete a record with a flipped bit, and n3 does not know that yet. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replicaWithMoreRecordsCountsOnlyIfItsNodeFindsItWhole(boolean isWhole) throws InterruptedException {
        assertVerdict(isWhole, range(1, 120, 0), isWhole);
    }

    @Test
    void replicaThatAppliesItsPurgeLateCondemnsNobody() throws InterruptedException {
        assertVerdict(true, range(1, 100, 1), false);
    }

    /** @param later the replica of n3 once it has applied all that n1 has */
    private void assertVerdict(boolean isWhole, Digest later, boolean isFault) throws InterruptedException {
        List<ServerReport> reports = Replicas.of(SHARD, firstExpiry, range(1, 100, 1), range(1, 100, 1), WHOLE);
        ReplicaComparison comparison = new ReplicaComparison(
                "n1",
                () -> reports,
                (stream, other) -> Optional.of(new OrderedReports(report(range(1, 100, 1)), report(later))),
                any -> imperfect,
                (node, stream) -> isWhole && node.equals("n3"),
                InstantSource.fixed(Instant.EPOCH));
        List<String> unchecked = new ArrayList<>();

        assertThat(comparison.faultsOf(any -> true, reports, unchecked::add)).hasSize(isFault ? 1 : 0);
        assertThat(unchecked).hasSize(isFault ? 0 : 1);
    }

    private static StreamReport report(Digest digest) {
        return new StreamReport("n1", 3, List.of(), digest, 0, Optional.empty());
    }

    private List<String> lacking(String stream, Digest... replicas) {
        return List.of("n1", "n2", "n3").stream()
                .filter(node -> new ReplicaComparison(
                                node,
                                List::of,
                                (name, other) -> Optional.empty(),
                                any -> imperfect,
                                (other, name) -> true,
                                InstantSource.fixed(Instant.EPOCH))
                        .look(Replicas.of(stream, firstExpiry, replicas), any -> true)
                        .getOrDefault(stream, Optional.empty())
                        .isPresent())
                .toList();
    }
}
