package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.Meshes;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SplitLeaderGuardTest {
    private static final List<ServerReport> REPORTS =
            List.of(new ServerReport("n1", "ID", "2.15.1", "n2", 3, List.of(), Map.of()));

    private final List<Set<String>> handovers = new ArrayList<>();
    private ClusterState state = ClusterState.unknown(Instant.EPOCH, 3);
    private final SplitLeaderGuard guard = new SplitLeaderGuard("n1", () -> state, servers -> {
        handovers.add(servers);
        return 1;
    });

    @Test
    void endOfAMissingRouteHandsOverToTheServersThatHaveAll() throws InterruptedException {
        check(3, Meshes.without(5, "n1 n2", "n3 n4"));

        assertThat(handovers).containsExactly(Set.of("n5"));
    }

    @Test
    void leadersStayForABriefGapOneOfOthersAndALostNode() throws InterruptedException {
        check(2, Meshes.without(3, "n1 n3"));
        check(10, Meshes.without(3, "n2 n3"));
        check(10, Meshes.without(3, "n1 n3", "n2 n3"));

        assertThat(handovers).isEmpty();
    }

    @Test
    void oneSurveyCountsOnceHoweverLongTheNextTakes() throws InterruptedException {
        check(1, Meshes.without(3, "n1 n3"));
        guard.check();
        guard.check();

        assertThat(handovers).isEmpty();
    }

    private void check(int times, RouteMap all) throws InterruptedException {
        for (int time = 0; time < times; time++) {
            state = ClusterState.of(state.at().plusSeconds(1), REPORTS, Meshes.seenBy("n1", all), 3);
            guard.check();
        }
    }
}
