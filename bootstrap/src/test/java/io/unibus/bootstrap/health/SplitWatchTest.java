package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeTime;
import io.unibus.bootstrap.Meshes;
import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitWatchTest {
    private static final List<ServerReport> REPORTS =
            List.of(new ServerReport("n3", "ID", "2.15.1", "n2", 3, List.of(), Map.of()));

    private final FakeTime time = new FakeTime();
    private RouteMap routes = RouteMap.UNKNOWN;
    private final SplitWatch watch =
            new SplitWatch("n3", () -> ClusterState.of(Instant.EPOCH, REPORTS, routes, 3), time.timing());

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void nodesThatKeepTheirPeersHearEachOtherWhicheverRoutesAreMissing(int size) {
        List<String> names = Meshes.names(size);
        List<String> pairs = names.stream()
                .flatMap(one ->
                        names.stream().filter(other -> one.compareTo(other) < 0).map(other -> one + " " + other))
                .toList();
        for (int shape = 0; shape < 1 << pairs.size(); shape++) {
            int missing = shape;
            RouteMap all = Meshes.without(
                    size,
                    IntStream.range(0, pairs.size())
                            .filter(pair -> (missing >> pair & 1) == 1)
                            .mapToObj(pairs::get)
                            .toArray(String[]::new));
            // The isolation watch takes care of the nodes that have no routes to a majority.
            List<String> serving = serving(size, all).stream()
                    .filter(name -> 1 + all.neighborsOf(name).size() >= Quorum.majority(size))
                    .toList();

            assertThat(all.gapsAmong(serving)).as("%s", all).isEmpty();
            if (all.connects(names, Quorum.majority(size))) {
                assertThat(serving).as("%s", all).isNotEmpty();
            }
        }
    }

    @Test
    void onlyOneEndOfAMissingRouteYields() {
        assertThat(serving(3, Meshes.without(3))).containsExactly("n1", "n2", "n3");
        assertThat(serving(3, Meshes.without(3, "n1 n3"))).containsExactly("n1", "n2");
        assertThat(serving(5, Meshes.without(5, "n1 n3", "n1 n4", "n1 n5"))).containsExactly("n2", "n3", "n4", "n5");
    }

    @Test
    void lastRunningNodeDoesNotYield() {
        assertThat(serving(3, Meshes.without(1))).contains("n1");
    }

    @Test
    void nodeYieldsOnlyForALastingGapAndOutlastsALateReport() {
        RouteMap split = Meshes.seenBy("n3", Meshes.without(3, "n1 n3"));

        assertThat(yieldsAfter(20, Meshes.without(3))).isFalse();
        assertThat(yieldsAfter(5, split)).isFalse();
        assertThat(yieldsAfter(3, Meshes.without(3))).isFalse();
        assertThat(yieldsAfter(2, split)).isFalse();
        assertThat(yieldsAfter(1, Meshes.without(3))).isFalse(); // a route that does not last
        assertThat(yieldsAfter(1, RouteMap.UNKNOWN)).isFalse();
        assertThat(yieldsAfter(1, split)).isFalse();
        assertThat(yieldsAfter(1, split)).isTrue();
        assertThat(yieldsAfter(2, RouteMap.UNKNOWN)).isTrue();
        assertThat(yieldsAfter(1, split)).isTrue();
        assertThat(yieldsAfter(4, Meshes.without(3))).isFalse();
    }

    @Test
    void nodeThatHasJustStartedGetsLongerForItsRoutes() {
        RouteMap split = Meshes.seenBy("n3", Meshes.without(3, "n1 n3"));
        assertThat(yieldsAfter(20, Meshes.without(3))).isFalse();
        assertThat(yieldsAfter(4, Meshes.seenBy("n3", Meshes.without(3, "n1 n2", "n1 n3"))))
                .isFalse();

        assertThat(yieldsAfter(15, split)).isFalse();
        assertThat(yieldsAfter(1, split)).isTrue();
    }

    private static List<String> serving(int size, RouteMap all) {
        return Meshes.names(size).stream()
                .filter(name -> !SplitWatch.mustYield(name, Meshes.seenBy(name, all), size))
                .toList();
    }

    private boolean yieldsAfter(int seconds, RouteMap reported) {
        routes = reported;
        boolean yields = false;
        for (int second = 0; second < seconds; second++) {
            time.pass(Duration.ofSeconds(1));
            yields = watch.check();
        }
        return yields;
    }
}
