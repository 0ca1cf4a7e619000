package io.unibus.node.damage;

import static io.unibus.node.damage.Replicas.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport.Digest;
import io.unibus.bootstrap.health.ReplicaSurvey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RepairPolicyTest {
    private static final String STREAM = "ROOM_a";
    private static final Digest CURRENT = range(1, 100, 0);
    private static final Digest BEHIND = range(1, 50, 0);

    @Test
    void leadGoesOnlyToAWholeReplicaThatKeepsUp() {
        assertThat(policy("n1", Set.of("n2"), CURRENT, CURRENT, CURRENT).successor(STREAM))
                .contains("n3");
        assertThat(policy("n1", Set.of("n2"), CURRENT, CURRENT, BEHIND).successor(STREAM))
                .isEmpty();
    }

    @Test
    void damagedLeaderIsNoSource() {
        assertThat(policy("n2", Set.of(), CURRENT, CURRENT, CURRENT).source(STREAM))
                .contains("n1");
        assertThat(policy("n2", Set.of("n1"), CURRENT, CURRENT, CURRENT).source(STREAM))
                .isEmpty();
    }

    @Test
    void repairNeverCostsTheQuorum() {
        assertThat(policy("n2", Set.of(), CURRENT, CURRENT, CURRENT).keepsQuorum())
                .isTrue();
        assertThat(policy("n2", Set.of(), CURRENT, CURRENT, BEHIND).keepsQuorum())
                .isFalse();
        assertThat(policy("n2", Set.of(), CURRENT, CURRENT).keepsQuorum()).isFalse();
    }

    @Test
    void repairDoesNotTakeAwayTheNodeThatJoinsTheOthers() {
        ReplicaSurvey survey = policy("n2", Set.of(), CURRENT, CURRENT, CURRENT)
                .survey()
                .withRoutes(new RouteMap(Map.of("n1", Set.of("n2"), "n2", Set.of("n1", "n3"), "n3", Set.of("n2"))));

        assertThat(new RepairPolicy("n2", survey, any -> Set.of()).keepsQuorum())
                .isFalse();
        assertThat(new RepairPolicy("n3", survey, any -> Set.of()).keepsQuorum())
                .isTrue();
    }

    @Test
    void nothingIsLostWhileANodeThatMayBeWholeIsAway() {
        assertThat(policy("n2", Set.of("n1"), CURRENT, CURRENT).isLost(STREAM)).isFalse();
        assertThat(policy("n2", Set.of("n1", "n3"), CURRENT, CURRENT, CURRENT).isLost(STREAM))
                .isTrue();
    }

    @Test
    void copyCountsOnceItHasCaughtUp() {
        assertThat(policy("n2", Set.of(), CURRENT, BEHIND, CURRENT).keepsUp(STREAM))
                .isFalse();
        assertThat(policy("n2", Set.of(), CURRENT, CURRENT, CURRENT).keepsUp(STREAM))
                .isTrue();
    }

    private static RepairPolicy policy(String node, Set<String> damagedOthers, Digest... replicas) {
        List<ServerReport> reports = Replicas.of(STREAM, Optional.empty(), replicas);
        return new RepairPolicy(node, ReplicaSurvey.of(reports, reports), any -> damagedOthers);
    }
}
