package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.Meshes;
import io.unibus.bootstrap.RouteMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SplitLeaderGuardTest {
    private final List<Set<String>> handovers = new ArrayList<>();
    private RouteMap routes = RouteMap.UNKNOWN;
    private final SplitLeaderGuard guard = new SplitLeaderGuard("n1", () -> routes, servers -> {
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

    private void check(int times, RouteMap all) throws InterruptedException {
        routes = Meshes.seenBy("n1", all);
        for (int time = 0; time < times; time++) {
            guard.check();
        }
    }
}
